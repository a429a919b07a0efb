// Formats numbers, times and other values for display.

export const pluralize = (number, singular, plural = `${singular}s`) => `${number} ${number === 1 ? singular : plural}`;

export const capitalize = text => text.charAt(0).toUpperCase() + text.slice(1);

const UNITS = [
  [86_400, 'day'],
  [3_600, 'hour'],
  [60, 'minute'],
  [1, 'second'],
];

/** Formats milliseconds as, for example, "3 minutes". */
export function formatDuration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  const [size, unit] = UNITS.find(([size]) => seconds >= size * 2 || (seconds >= size && size < 60)) ?? [1, 'second'];
  return pluralize(Math.floor(seconds / size), unit);
}

export function formatRelativeTime(time) {
  const elapsed = Date.now() - time;
  if (elapsed < -1_500) return `in ${formatDuration(-elapsed)}`;
  return elapsed < 1_500 ? 'just now' : `${formatDuration(elapsed)} ago`;
}

const TIMESTAMP_FORMAT = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

export const formatTimestamp = time => TIMESTAMP_FORMAT.format(time);

export function formatBytes(number) {
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let unit = 0;
  while (number >= 1024 && unit < units.length - 1) {
    number /= 1024;
    unit++;
  }
  return `${number < 10 && unit ? number.toFixed(1).replace('.0', '') : Math.round(number)} ${units[unit]}`;
}

/** Removes the digest from an image reference. */
export const stripDigest = reference => reference.replace(/@sha256:.*/, '');

export const formatPort = ({ published, target, protocol, address, host }) =>
  `${address ? `${address}:` : ''}${published === target ? target : `${published || '?'}→${target}`}${protocol === 'tcp' ? '' : `/${protocol}`}${host ? ' (host)' : ''}`;

/** Splits a text into alternating strings and epoch milliseconds. Drops " at" before a timestamp, so that "3 minutes ago" fits. */
export const splitTimestamps = text =>
  text.replace(/ at (?=\d{4}-\d\d-\d\dT)/g, ' ').split(/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/).map((part, i) => (i % 2 ? Date.parse(part) : part));
