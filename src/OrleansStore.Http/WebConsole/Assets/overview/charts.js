// Line charts of the recent traffic. Only this module knows the chart library, Apache ECharts.
import { HISTORY_MS, monitor } from '../monitor/monitor.js';
import { h, update } from '../ui/dom.js';
import { clock } from '../ui/format.js';
import { problem } from '../ui/notices.js';
import { onThemeChange, resolveColor } from '../ui/theme.js';

const MIN_WINDOW_MS = 60_000;

let library = null;

// The library is larger than the rest of the console, so it is loaded only for a chart, and the health of the store does not wait for it.
function loadLibrary() {
  library ??= new Promise((resolve, reject) => {
    const script = h('script', { onload: () => resolve(window.echarts), onerror: () => reject(new Error('The charts could not be loaded. Reload the page.')) });
    script.src = 'vendor/echarts.js';
    document.head.append(script);
  });
  return library;
}

function optionsOf(series, format) {
  const [text, line, now] = [resolveColor('--muted'), resolveColor('--border'), Date.now()];
  const start = Math.min(now - MIN_WINDOW_MS, Math.max(now - HISTORY_MS, monitor.history[0]?.at ?? now));
  return {
    animation: false,
    textStyle: { fontFamily: getComputedStyle(document.body).fontFamily },
    grid: { left: 58, right: 14, top: 10, bottom: 24 },
    xAxis: {
      type: 'time', min: start, max: now, splitNumber: 4, axisTick: { show: false }, axisLine: { lineStyle: { color: line } },
      axisLabel: { color: text, fontSize: 11, formatter: clock, hideOverlap: true },
    },
    yAxis: { type: 'value', splitNumber: 3, splitLine: { lineStyle: { color: line } }, axisLabel: { color: text, fontSize: 11, formatter: format } },

    // The default tooltip is HTML, which the content security policy refuses.
    tooltip: {
      trigger: 'axis', renderMode: 'richText', confine: true, backgroundColor: resolveColor('--surface'), borderColor: line, borderWidth: 1,
      textStyle: { color: resolveColor('--text'), fontSize: 12, lineHeight: 18 },
      formatter: points => [clock(points[0].value[0]), ...points.map(({ seriesName, value }) => `${seriesName}: ${show(value[1], format)}`)].join('\n'),
    },
    series: series.map(({ name, key, color, isDashed, isFilled }) => ({
      name,
      type: 'line',

      // A lone sample between two gaps has no line, so it gets a dot.
      symbol: 'circle',
      showAllSymbol: true,
      symbolSize: (_, { dataIndex }) => ([-1, 1].some(step => typeof monitor.history[dataIndex + step]?.[key] === 'number') ? 0 : 4),
      color: resolveColor(color),
      lineStyle: { width: isDashed ? 1.2 : 1.8, type: isDashed ? 'dashed' : 'solid' },
      areaStyle: isFilled ? { opacity: 0.1 } : undefined,
      data: monitor.history.map(sample => [sample.at, sample[key] ?? null]),
    })),
  };
}

const show = (value, format) => (typeof value === 'number' ? format(value) : '–');

/** Creates a chart whose legend has the latest values as text. A series is { name, key, color, isDashed, isFilled }, and `key` names a figure of a sample. */
export function trafficChart(series, format, signal) {
  const [figures, canvas] = [h('dl.figures'), h('div.chart', { 'aria-hidden': 'true' })];
  monitor.subscribe(() => update(figures, series.map(({ name, key, color, isDashed }) => h('div', {},
    h('dt', {}, h(`i.stroke.${isDashed ? 'dashed' : ''}`, { style: { color: `var(${color})` } }), name),
    h('dd', {}, show(monitor.state?.traffic?.[key], format))))), signal);
  loadLibrary().then(echarts => {
    if (signal.aborted) {
      return;
    }

    const chart = echarts.init(canvas);
    const draw = () => document.hidden || chart.setOption(optionsOf(series, format));
    const sizes = new ResizeObserver(() => chart.resize());
    sizes.observe(canvas);
    monitor.subscribe(draw, signal);
    onThemeChange(draw, signal);
    signal.addEventListener('abort', () => {
      sizes.disconnect();
      chart.dispose();
    });
  }).catch(error => canvas.replaceWith(problem(error)));
  return [figures, canvas];
}
