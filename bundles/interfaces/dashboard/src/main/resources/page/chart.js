// A chart of one series, drawn by uPlot, with a vertical line for each marker.

import { relativeTime } from './components.js';
import { h } from './dom.js';
import { formatBytes } from './format.js';

const HEIGHT = 150;
const MAX_LISTED_MARKERS = 3;

const round = value => String(Number(value.toPrecision(value < 1000 ? 3 : 6)));

const FORMATS = {
  count: round,
  per_second: value => `${round(value)}/s`,
  percent: value => `${round(value)}%`,
  bytes: formatBytes,
  seconds: value => (value < 1 ? `${round(value * 1000)} ms` : `${round(value)} s`),
};

const CLOCK = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });

export function chart(data) {
  const recent = data.values.slice(-3).findLast(value => value !== null);
  const empty = data.values.every(value => value === null);
  return h('figure', { key: data.title, class: 'chart' },
    h('figcaption', null, data.title, h('strong', null, recent === undefined ? '–' : FORMATS[data.unit](recent))),
    empty
      ? h('p', { key: 'none', class: 'muted' }, data.values.length ? 'No data in this range' : 'The history is not available')
      : h('div', { key: 'plot', mount: element => mountPlot(element, data), update: element => element.show(data) }));
}

export const deployList = markers =>
  markers.length > 0 && h('ul', { key: 'markers', class: 'markers muted' }, markers.slice(0, MAX_LISTED_MARKERS).map(({ time, label }) =>
    h('li', null, relativeTime(time), `: ${label}`)));

function mountPlot(element, initial) {
  let data = initial;
  const format = FORMATS[data.unit];
  // A canvas needs resolved colors, and the theme can change at any time.
  const color = property => () => getComputedStyle(element).getPropertyValue(property);
  const axis = { stroke: color('color'), font: '11px system-ui, sans-serif', ticks: { show: false }, grid: { stroke: color('border-top-color'), width: 1 } };
  const steps = data.unit === 'bytes' ? Array.from({ length: 45 }, (_, power) => 2 ** power) : undefined;
  const plot = new uPlot({
    width: element.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'page' } },
    scales: { y: { range: (_, min, max) => [0, max * 1.1 || 1] } },
    axes: [
      { ...axis, size: 24, gap: 2, space: 70, grid: { show: false }, values: (_, times) => times.map(time => CLOCK.format(time * 1000)) },
      { ...axis, size: 56, gap: 2, ...(steps && { incrs: steps }), values: (_, values) => values.map(format) },
    ],
    series: [{}, { stroke: color('border-left-color'), fill: color('border-right-color'), width: 1.5, points: { show: true, size: 4, filter: isolatedPoints } }],
    hooks: { draw: [drawMarkers], setCursor: [describeCursor] },
  }, [[], []], element);
  const tooltip = plot.over.appendChild(Object.assign(document.createElement('p'), { className: 'tooltip', hidden: true }));

  function drawMarkers({ ctx, bbox }) {
    ctx.save();
    ctx.strokeStyle = color('border-bottom-color')();
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio]);
    for (const { time } of data.markers) {
      const x = Math.min(plot.valToPos(time / 1000, 'x', true), bbox.left + bbox.width);
      ctx.stroke(new Path2D(`M${x} ${bbox.top}v${bbox.height}`));
    }
    ctx.restore();
  }

  function describeCursor({ cursor }) {
    const value = data.values[cursor.idx];
    tooltip.hidden = cursor.idx === null || cursor.idx === undefined;
    const marker = data.markers.find(({ time }) => Math.abs(plot.valToPos(time / 1000, 'x') - cursor.left) < 5);
    if (!tooltip.hidden) tooltip.textContent = marker?.label ?? `${CLOCK.format(plot.data[0][cursor.idx] * 1000)}: ${value === null ? 'no data' : format(value)}`;
  }

  let shown;
  element.show = next => {
    if (next === shown) return;
    data = shown = next;
    plot.setData([data.values.map((_, i) => data.start + i * data.step), data.values]);
  };
  const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: HEIGHT }));
  observer.observe(element);
  const repaint = () => plot.redraw(false);
  addEventListener('theme', repaint);
  return () => {
    removeEventListener('theme', repaint);
    observer.disconnect();
    plot.destroy();
  };
}

/** A line does not show a value between two gaps. */
const isolatedPoints = ({ data: [, values] }) =>
  values.flatMap((value, i) => (value !== null && (values[i - 1] ?? null) === null && (values[i + 1] ?? null) === null ? [i] : []));
