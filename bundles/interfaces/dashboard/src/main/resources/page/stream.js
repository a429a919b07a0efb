// Streams of messages from the server, which detect a silent connection and reconnect.

/** Three of the server's heartbeat intervals. */
const SILENCE_TIMEOUT = 9_000;

/** The first message can be large, and the browser may have to try several addresses. */
const FIRST_MESSAGE_TIMEOUT = 30_000;

const PROBE_TIMEOUT = 4_000;

/** Prefixes a path with the path of the session cookie. */
export const sessionUrl = path => (localStorage.getItem('skep.place') ?? '') + path;

/**
 * Opens a stream, and returns a function that closes the stream. A hidden tab disconnects, so that it causes no load.
 * @param onMessage gets each message, and whether the message is the first of a connection
 * @param onFailure gets 'lost' or 'signedOut', until the next message arrives
 */
export function openStream(path, onMessage, onFailure) {
  let socket, openedAt, lastMessage, received;
  let failed = false;
  let probing = false;
  let closed = false;
  const connect = () => {
    socket?.close();
    if (document.hidden || closed) return;
    openedAt = lastMessage = Date.now();
    received = false;
    socket = new WebSocket(location.origin.replace(/^http/, 'ws') + sessionUrl(path));
    socket.onmessage = ({ data }) => {
      const isFirst = !received;
      lastMessage = Date.now();
      received = true;
      failed = false;
      onMessage(JSON.parse(data), isFirst);
    };
    socket.onclose = () => failed || check();
  };
  const isClosed = () => socket.readyState > WebSocket.OPEN;
  const isBroken = () => socket && !closed && !document.hidden && (isClosed() || Date.now() - lastMessage > SILENCE_TIMEOUT);
  /** A WebSocket does not report why it has failed, so a separate request checks the server and the session. */
  const check = async () => {
    if (probing || !isBroken()) return;
    if (!failed && (received || !isClosed())) onFailure('lost');
    probing = failed = true;
    const status = await fetch(sessionUrl('/me'), { signal: AbortSignal.timeout(PROBE_TIMEOUT) }).then(response => response.status, () => 0);
    probing = false;
    if (!isBroken()) return;
    onFailure(status === 401 ? 'signedOut' : 'lost');
    if (status === 204 && (received || isClosed() || Date.now() - openedAt > FIRST_MESSAGE_TIMEOUT)) connect();
  };
  const timer = setInterval(check, 1_000);
  document.addEventListener('visibilitychange', connect);
  connect();
  return () => {
    closed = true;
    clearInterval(timer);
    document.removeEventListener('visibilitychange', connect);
    socket?.close();
  };
}
