# SPDX-License-Identifier: Apache-2.0
"""Draws latency over load as SVG."""

import html
from itertools import cycle
from math import log
from statistics import median

LEFT, TOP, WIDTH, HEIGHT = 70, 40, 560, 260
BOUND_MILLIS = 100
COLOURS = "#c0392b", "#1f6fb2", "#7f8c8d", "#27864a"


def draw(points: dict[str, list[tuple[float, float]]]) -> str:
    """Takes the pairs of rate and latency of each server. A dot is a measurement, and a line joins the medians of each rate."""
    rates, latencies = zip(*(point for own in points.values() for point in own))
    least, most = min(10, *latencies), max(10 * BOUND_MILLIS, *latencies)
    step = 250 if max(rates) <= 2000 else 1000

    def x(rate: float) -> int:
        return round(LEFT + WIDTH * rate / max(rates))

    def y(millis: float) -> int:
        return round(TOP + HEIGHT * log(most / millis) / log(most / least))

    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{LEFT + WIDTH + 60}" height="{TOP + HEIGHT + 48}" font-family="sans-serif" font-size="13">',
             '<rect width="100%" height="100%" fill="white"/>',
             f'<text x="{LEFT}" y="18">The highest p99 among writes, watch events and fresh reads</text>',
             f'<text x="{LEFT + WIDTH // 2}" y="{TOP + HEIGHT + 40}" text-anchor="middle">writes per second</text>']
    for millis in (10 ** power for power in range(6) if least <= 10 ** power <= most):
        style = 'stroke="black" stroke-dasharray="4"' if millis == BOUND_MILLIS else 'stroke="lightgray"'
        parts.append(f'<path d="M{LEFT} {y(millis)}h{WIDTH}" {style}/><text x="{LEFT - 6}" y="{y(millis) + 4}" text-anchor="end">{millis:,} ms</text>')
    parts += [f'<text x="{x(rate)}" y="{TOP + HEIGHT + 20}" text-anchor="middle">{rate:,}</text>' for rate in range(0, int(max(rates)) + 1, step)]
    for (name, own), colour in zip(points.items(), cycle(COLOURS)):
        line = [(x(rate), y(median(millis for other, millis in own if other == rate))) for rate in sorted({rate for rate, _ in own})]
        parts.append(f'<polyline points="{" ".join(f"{a},{b}" for a, b in line)}" fill="none" stroke="{colour}" stroke-width="2"/>')
        parts += [f'<circle cx="{x(rate)}" cy="{y(millis)}" r="3" fill="{colour}"/>' for rate, millis in own]
        parts.append(f'<text x="{line[-1][0] + 8}" y="{line[-1][1] + 4}" fill="{colour}" font-weight="bold">{html.escape(name)}</text>')
    return "\n".join([*parts, "</svg>", ""])
