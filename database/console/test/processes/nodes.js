// Three processes of `stator node`, with credentials. Node a listens at STATOR_ENDPOINT.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { ENDPOINT, OPERATOR, TENANT } from '../browser.js';

export const NAMES = ['a', 'b', 'c'];
export const HOST = new URL(ENDPOINT).hostname;

const [JAVA, ...ARGUMENTS] = process.env.STATOR_PROGRAM.split('\n');
const DIRECTORY = process.env.STATOR_DIRECTORY;

async function freePorts(first, number) {
  const wanted = [first, ...Array(number - 1).fill(0)];
  const servers = wanted.map((port) => createServer().listen(port, HOST));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const taken = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return taken;
}

const ports = await freePorts(Number(new URL(ENDPOINT).port), 2 * NAMES.length);
export const httpPort = (name) => ports[NAMES.indexOf(name)];
export const rpcPort = (name) => ports[NAMES.length + NAMES.indexOf(name)];

const running = new Map();
process.on('exit', () => running.forEach((node) => node.kill('SIGKILL')));

export function start(name, settings = {}) {
  const config = {
    ...settings,
    archive: join(DIRECTORY, 'archive'),
    throttling: 'provisioned',
    credentials: [
      { accessKeyId: OPERATOR.id, secretAccessKey: OPERATOR.secret, operator: true },
      { accessKeyId: TENANT.id, secretAccessKey: TENANT.secret, sessionToken: TENANT.token },
    ],
    nodes: NAMES.map((each) => ({
      name: each,
      zone: each,
      rpc: `${HOST}:${rpcPort(each)}`,
      http: `${HOST}:${httpPort(each)}`,
      dataDir: join(DIRECTORY, each),
    })),
  };
  const file = join(DIRECTORY, `${name}.yaml`);
  writeFileSync(file, JSON.stringify(config, null, 1));
  const node = spawn(JAVA, [...ARGUMENTS, 'node', '--config', file, '--name', name], { stdio: 'inherit' });
  running.set(name, node);
  node.on('exit', () => running.delete(name));
}

export async function stop(name, signal = 'SIGKILL') {
  const node = running.get(name);
  if (node?.kill(signal)) {
    await once(node, 'exit');
  }
}
