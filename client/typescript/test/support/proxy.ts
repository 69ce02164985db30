import { once } from 'node:events';
import http from 'node:http';
import { buffer } from 'node:stream/consumers';
import { Store, type StoreOptions } from '../../src/index.ts';
import { freePort } from '../../tools/ports.ts';
import { endpoint } from './shared.ts';

export interface SeenRequest {
  method: string;
  url: string;
  headers: http.IncomingHttpHeaders;
  body: string;
}

/**
 * What the proxy does with a request. `lose` forwards it and closes the connection in place of the response, and `withhold` leaves the connection open
 * instead. `freeze` neither forwards nor answers. `cutAfter` closes the connection after that many bytes of the body, and `status` makes up a response.
 */
export type Fault = 'lose' | 'withhold' | 'freeze' | { cutAfter: number } | { status: number; headers?: Record<string, string>; body?: string };

/** An HTTP proxy in front of the shared store, which injects faults. */
export class Proxy implements AsyncDisposable {
  readonly requests: SeenRequest[] = [];
  endpoint = '';
  /** Chooses the fault of each request. */
  fault: (request: SeenRequest) => Fault | undefined = () => undefined;
  readonly #server = http.createServer((request, response) => {
    this.#serve(request, response).catch((error: Error) => response.destroy(error));
  });

  static async start(): Promise<Proxy> {
    const proxy = new Proxy();
    const port = await freePort();
    proxy.endpoint = `http://127.0.0.1:${port}`;
    await once(proxy.#server.listen(port, '127.0.0.1'), 'listening');
    return proxy;
  }

  /** Returns a client that knows only this proxy. */
  client(options: Partial<StoreOptions> = {}): Store {
    return new Store({ endpoints: [this.endpoint], ...options });
  }

  /** Injects a fault into the next request whose method and URL match. */
  once(pattern: RegExp, fault: Fault): void {
    this.fault = ({ method, url }) => {
      if (!pattern.test(`${method} ${url}`)) return undefined;
      this.fault = () => undefined;
      return fault;
    };
  }

  matching(pattern: RegExp): SeenRequest[] {
    return this.requests.filter(({ method, url }) => pattern.test(`${method} ${url}`));
  }

  closeConnections(): void {
    this.#server.closeAllConnections();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, 'close');
  }

  async #serve(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { method = '', url = '', headers } = request;
    const body = await buffer(request);
    const seen = { method, url, headers, body: body.toString() };
    this.requests.push(seen);
    const fault = this.fault(seen);
    if (fault === 'freeze') return;
    if (typeof fault === 'object' && 'status' in fault) {
      response.writeHead(fault.status, fault.headers).end(fault.body);
      return;
    }

    const upstream = http.request(endpoint, { method, path: url, headers, agent: false }).on('error', error => response.destroy(error)).end(body);
    response.on('close', () => upstream.destroy());
    const [answer] = await once(upstream, 'response') as [http.IncomingMessage];
    if (fault === 'withhold') return;
    if (fault === 'lose') {
      response.destroy();
      return;
    }

    let left = fault?.cutAfter ?? Infinity;
    response.writeHead(answer.statusCode!, answer.headers).flushHeaders();
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      if (chunk.length > left) {
        response.write(chunk.subarray(0, left), () => response.destroy());
        return;
      }

      left -= chunk.length;
      response.write(chunk);
    }

    response.end();
  }
}
