import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

interface Comment {
  readonly id: number;
  readonly user: { readonly type: 'Bot' | 'User' };
  body: string;
}

export interface MockCommentApi {
  readonly url: string;
  readonly comments: Comment[];
  close(): void;
}

/** The only access token that the mock GitHub and GitLab API accepts. */
export const mockApiToken = 'token-of-the-test';

const routes = {
  github: {
    list: '/repos/ops/clusters/issues/7/comments',
    one: /^PATCH \/repos\/ops\/clusters\/issues\/comments\/(\d+)$/,
    isAuthorized: ({ headers }: IncomingMessage) => headers.authorization === `Bearer ${mockApiToken}`,
    readBody: (sent: string): string => JSON.parse(sent).body,
  },
  gitlab: {
    list: '/projects/3/merge_requests/7/notes',
    one: /^PUT \/projects\/3\/merge_requests\/7\/notes\/(\d+)$/,
    isAuthorized: ({ headers }: IncomingMessage) => headers['private-token'] === mockApiToken,
    readBody: (sent: string): string => new URLSearchParams(sent).get('body') ?? '',
  },
};

/**
 * Starts a local mock of the GitHub or GitLab API for the comments on one pull request. The pull request already has
 * one comment from another bot.
 */
export async function startMockCommentApi(kind: keyof typeof routes): Promise<MockCommentApi> {
  const { list, one, isAuthorized, readBody } = routes[kind];
  const comments: Comment[] = [{ id: 1, user: { type: 'Bot' }, body: 'Coverage is unchanged.' }];
  const server = createServer(async (request, response) => {
    const call = `${request.method} ${request.url?.replace(/\?.*/, '')}`;
    const sent = await text(request);
    const edited = comments.find(({ id }) => `${id}` === one.exec(call)?.[1]);
    if (!isAuthorized(request)) response.statusCode = 401;
    else if (edited) edited.body = readBody(sent);
    else if (call === `POST ${list}`)
      comments.push({ id: comments.length + 1, user: { type: 'Bot' }, body: readBody(sent) });
    else if (call !== `GET ${list}`) response.statusCode = 404;
    response.end(JSON.stringify(comments));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, comments, close: () => void server.close() };
}
