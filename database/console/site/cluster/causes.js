// One fault raises several alarms. They are shown together, as one cause.

/** @typedef {{key: string, title?: string, node?: string, alarms: Alarm[]}} Cause */

const ABOUT_SUBJECT_NODE = ['NodeUnheard', 'CanaryFails', 'NodeWithdrawn'];
const OF_QUORUM = /^(NoQuorum|NoLeader|Canary|AvailabilityBurns)/;
/** Every node that has a replica of an affected partition raises these. */
const SHARED = ['NoLeader', 'ReplicasMissing'];
/** These explain the others of their cause, so they come first. */
const LEADING = ['NoQuorum', 'NodeUnheard', 'NodeWithdrawn'];
const ACCESS = /, (reads|writes)$/;

/** @param {Alarm} a @param {Alarm} b */
const overlap = (a, b) => a.Since <= (b.Until ?? Infinity) && b.Since <= (a.Until ?? Infinity);

/**
 * Returns the node whose failure an alarm reports.
 * @param {Alarm} alarm
 */
function nodeOf({ Name, Subject, Node }) {
  if (Name.startsWith('CanaryBurns')) {
    return / at (\S+), \w+$/.exec(Subject)?.[1];
  }
  return Name === 'NodeWasSilent' ? Node : ABOUT_SUBJECT_NODE.includes(Name) ? Subject : undefined;
}

/** @param {Alarm} alarm @param {Alarm[]} all @returns {Omit<Cause, 'alarms'>} */
function causeOf(alarm, all) {
  const { Name, Subject } = alarm;
  const node = nodeOf(alarm);
  const meanwhile = (/** @type {string} */ name) => all.filter((each) => each.Name === name && overlap(each, alarm));
  if (meanwhile('NodeUnheard').some((each) => each.Subject === node)) {
    return { key: `node ${node}`, node, title: `Node ${node} ${alarm.Until ? 'was' : 'is'} unreachable` };
  }
  if (OF_QUORUM.test(Name) && meanwhile('NoQuorum').length > 0) {
    return { key: 'quorum', title: 'No quorum' };
  }
  if (node !== undefined) {
    return { key: `node ${node}`, node, title: `Node ${node}` };
  }
  if (Name.includes('Burns')) {
    return { key: `requests ${Subject.replace(ACCESS, '')}` };
  }
  return { key: SHARED.includes(Name) ? Name : `${Name} ${Subject} ${alarm.Node}` };
}

/**
 * Keeps the order of the alarms, so the cause of the worst comes first.
 * @param {Alarm[]} alarms
 */
export function byCause(alarms) {
  /** @type {Cause[]} */
  const causes = [];
  for (const alarm of alarms) {
    const cause = causeOf(alarm, alarms);
    const known = causes.find((each) => each.key === cause.key && each.alarms.some((other) => overlap(other, alarm)));
    if (known) {
      known.alarms.push(alarm);
    } else {
      causes.push({ ...cause, alarms: [alarm] });
    }
  }
  const rank = (/** @type {Alarm} */ alarm) => (LEADING.includes(alarm.Name) ? 0 : 1);
  causes.forEach((cause) => cause.alarms.sort((a, b) => rank(a) - rank(b)));
  return causes;
}
