#!/usr/bin/env python3
"""Checks that the tests find deliberate defects. Injects one defect at a time into a scratch work tree of the current
commit, runs the test suites that should find it, and expects a test to fail.

detection.py [NAME...]
    Runs all suites of each defect once, and the same suites without any defect. Exits with 1 if no suite finds a
    defect, or if a test fails without a defect. NAME selects the defects whose names contain it.
detection.py --times N [--minutes M] [--report FILE] [NAME...]
    Makes N runs of each defect, each with different seeds, and stops after M minutes (default: 60). A run executes the
    defect's suites in order until one fails. Each run appends a line to FILE (default: artifacts/detection.jsonl), so
    a later invocation resumes where this one stopped. Every tenth run is also made without any defect. Exits with 1 if
    a defect was found in less than 95% of its runs, or if a test failed without a defect.
detection.py --table [--report FILE]
    Prints the results in FILE as a table.
detection.py --check
    Runs no tests. Exits with 1 if the code that a defect replaces is no longer in the file that DEFECTS names.

The script changes only the scratch work tree and artifacts/. Builds are cached in artifacts/detection/."""
import argparse
import collections
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

SRC = "src/Vectron.PlacementDriver."
# The test suite that runs the deterministic simulation of proposals, reads and appends.
SIMULATION = ("Replication.Tests", "SimulationTests.Cluster")
# Each defect is (name, edits, suites). An edit is (file, original code, defective code). A suite is (test project,
# test filter). The prefixes G1 to G7 refer to the guards in src/Vectron.PlacementDriver.Replication/Raft/DESIGN.md.
DEFECTS = [
    ("an append is acknowledged before it is flushed",
     [("Replication/Wal/SegmentLog.cs",
       "await beforeFlush(cancellationToken);",
       "_ = beforeFlush(cancellationToken);")],
     [("Replication.Tests", "AppendTests")]),
    ("an append is acknowledged before it is written",
     [("Replication/Wal/SegmentLog.cs",
       "        WriteToDisk();\n        ReplicationMetrics",
       "        ReplicationMetrics")],
     [("Replication.Tests", "SegmentLogTests")]),
    ("corruption at the end of the log is treated as an incomplete write",
     [("Replication/Wal/LogSegments.Opening.cs",
       "isLast && EndPosition < knownEndPosition",
       "isLast && EndPosition < 0")],
     [("Replication.Tests", "SegmentLogTests")]),
    ("corruption before a valid frame is treated as an incomplete write",
     [("Replication/Wal/LogSegments.Opening.cs",
       "LogFrame.ContainsLaterFrame(bytes.AsSpan(validLength), EndPosition)",
       "false")],
     [("Replication.Tests", "SegmentLogTests")]),
    ("a follower serves reads without the read barrier",
     [("Replication/Reads/ReadBarrier.cs",
       "        var startTimestamp = time.GetTimestamp();\n",
       "        var startTimestamp = time.GetTimestamp();\n        if (!node.IsLeader)\n        {\n            return placement.Current;\n        }\n\n")],
     [("Cluster.Tests", "FailoverTests.Writes_FollowerKilled_StillSucceed"), SIMULATION]),
    ("a write with a known idempotency key is applied again",
     [("StateMachine/PlacementStateMachine.cs",
       "if (draft.Idempotency.FindOutcome(key) is { } storedOutcome)",
       "if (draft.Idempotency.FindOutcome(key) is { } storedOutcome && draft.ClockUnixMs < 0)")],
     [("StateMachine.Tests", "Idempoten|ModelTests|PlacementStateMachineTests"), SIMULATION]),
    ("a snapshot is read without checking its hash",
     [("Replication/Storage/SnapshotFile.cs",
       "if (SnapshotFileHeader.Create(header.Index, header.Term, header.Length, hash) != header)",
       "if (hash.Length == 0)")],
     [("Replication.Tests", "LossAndDamageTests|RandomDamageTests|MalformedRequestTests")]),
    ("the state machine reads the local clock",
     [("StateMachine/PlacementStateMachine.cs",
       "var draft = new PlacementDraft(before, batch.UnixMs);",
       "var draft = new PlacementDraft(before, batch.UnixMs + (System.Diagnostics.Stopwatch.GetTimestamp() % 7));")],
     [("StateMachine.Tests", "DeterminismTests|LongHistoryTests"), SIMULATION]),
    ("G1: a proposal from an earlier leadership term is accepted",
     [("Replication/Raft/EntryWriter.cs",
       "term != engine.LeadershipTerm",
       "term < 0"),
      ("Replication/Wal/SegmentLog.cs",
       "if (entryCopy.Term < content.LastTerm)",
       "if (entryCopy.Term < 0)")],
     [("Replication.Tests", "MembershipTests|NodeLogTests")]),
    ("G1: a batch gets the outcome of a different entry",
     [("Replication/Proposals/PendingBatch.cs",
       "if (entryTerm == term && batch.Proposals[0].Id == firstProposalId)",
       "if (term != 0 || firstProposalId != default)")],
     [("Replication.Tests", "PendingBatchTests"), SIMULATION]),
    ("G2: out-of-order appends are accepted",
     [("Replication/Transport/AppendGate.cs",
       "if (request.Term == lastTerm && request.Sequence <= lastSequence)",
       "if (request.Term == lastTerm && request.Sequence < 0)")],
     [("Replication.Tests", "AppendTests")]),
    ("G3: stored entries are written again",
     [("Replication/Transport/AppendOverlap.cs",
       "if (request.Term < engine.Term || request.PrevIndex >= engine.LastIndex)",
       "if (request.Term < engine.Term || request.PrevIndex >= 0)")],
     [("Replication.Tests", "AppendTests")]),
    ("G4: an append waits while a snapshot is being installed",
     [("Replication/Transport/AppendGate.cs",
       "if (isInstalling && request.Term >= engine.Term)",
       "if (isInstalling && request.Term < 0)")],
     [("Replication.Tests", "SnapshotTransferTests")]),
    ("G5: leadership is confirmed without a majority",
     [("Replication/Raft/LeadershipProof.cs",
       "return confirmedCount * 2 > members.Count;",
       "return confirmedCount > 0;")],
     [("Replication.Tests", "MembershipTests"), SIMULATION]),
    ("G6: log bytes are sent without being copied",
     [("Replication/Transport/AppendSender.cs",
       "ByteString.CopyFrom(memory.Span)",
       "UnsafeByteOperations.UnsafeWrap(memory)")],
     [("Replication.Tests", "PeerConnectionTests")]),
    ("G7: a node keeps running after a fatal error",
     [("Replication/Raft/Watchdog.cs",
       "if (!stoppingToken.IsCancellationRequested)\n        {\n            Report(failure);",
       "if (stoppingToken.IsCancellationRequested)\n        {\n            Report(failure);")],
     [("Replication.Tests", "ClusterLifecycleTests")]),
    ("the end of the legacy log is not checked against its seal",
     [("Replication/LegacyLog/LogCheck.cs",
       "Math.Max(last, seal.LastIndex)",
       "last")],
     [("Replication.Tests", "LogSealTests")]),
    ("the stored term and vote are not checked against the seal",
     [("Replication/LegacyLog/LogCheck.cs",
       "if (isFlagInvalid || term < seal.Term",
       "if (term < 0")],
     [("Replication.Tests", "LogSealTests")]),
    ("replaced entries reappear after a restart",
     [("Replication/LegacyLog/LogCheck.cs",
       "if (seal.IsReplacing && commit <= seal.LastIndex)",
       "if (seal.IsReplacing && commit < 0)")],
     [("Replication.Tests", "LogConversionTests")]),
    ("the append timeout is shorter than the election timeout",
     [("Replication/RaftTimings.cs",
       "public TimeSpan AppendTimeout => ElectionTimeoutMax;",
       "public TimeSpan AppendTimeout => ElectionTimeoutMin * 0.6;")],
     [("Replication.Tests", "ClusterLifecycleTests.Leader_WhoseOnlyRunningFollowerIsSlowOnce_RemainsLeader")]),
    ("a call that never connected is reported as having an unknown outcome",
     [("Replication/Transport/PeerCallFailure.cs",
       "cause is SocketException {",
       "cause is SocketException { SocketErrorCode: SocketError.Fault } and SocketException {")],
     [("Replication.Tests", "PeerConnectionTests")]),
    ("different state hashes are treated as equal",
     [("Replication/Integrity/StateComparison.cs",
       "if (groups.Count == 1)",
       "if (groups.Count >= 1)")],
     [("Replication.Tests", "StateComparisonTests")]),
    ("a node whose state has diverged keeps serving",
     [("Replication/Diagnostics/StatusReporter.cs",
       "quarantine.Reason is { Length: > 0 } quarantineReason",
       "quarantine.Reason is { Length: > 9999 } quarantineReason")],
     [("Replication.Tests", "StateComparisonTests")]),
    ("a proposal with an unknown outcome is sent again",
     [("Replication/Proposals/ProposalForwarder.cs",
       "            return (SendResult.Unknown, null);",
       "            return (SendResult.NotAppended, null);")],
     [SIMULATION]),
    ("a write interrupted by a loss of leadership is reported as not written",
     [("Replication/Raft/EntryWriter.cs",
       "            return ReplicationOutcome.Unknown;",
       "            return ReplicationOutcome.NotLeader;")],
     [SIMULATION]),
    ("a forwarded write is acknowledged before the forwarding node applies it",
     [("Replication/Proposals/ProposalForwarder.cs",
       "            await node.WaitForApplyAsync(response.Index, cancellationToken).AsTask().WaitAsync(leaderMonitor.StoppedToken);\n",
       "")],
     [SIMULATION]),
    ("a member in a later term counts as confirming the leader",
     [("Replication/Raft/LeadershipProof.cs",
       "is { } memberTerm && memberTerm <= term",
       "is { } memberTerm")],
     [("Replication.Tests", "MembershipTests"), SIMULATION]),
    ("a read joins a round that has already started",
     [("Replication/Reads/RequestCoalescer.cs",
       "            var batches = nextRoundBatches;\n            nextRoundBatches = [];\n            (servedCallerCount, waitingCallerCount) = (waitingCallerCount, 0);\n            return batches;",
       "            var batches = nextRoundBatches;\n            nextRoundBatches = [batches[^1]];\n            (servedCallerCount, waitingCallerCount) = (waitingCallerCount, 0);\n            return batches;")],
     [("Replication.Tests", "RequestCoalescerTests"), SIMULATION]),
    ("an entry is committed before a majority has it",
     [("Replication/Raft/ReplicationPipeline.cs",
       "matchIndexes[(count - 1) / 2]",
       "matchIndexes[count - 1]")],
     [("Replication.Tests", "PipelineTests"), SIMULATION]),
    ("an entry from an earlier term counts towards the commit index",
     [("Replication/Transport/FollowerProgress.cs",
       "matched.LeaderTerm == term && matched.Term == term",
       "matched.LeaderTerm == term")],
     [("Replication.Tests", "PipelineTests")]),
    ("a node counts itself towards the majority of a term that it has left",
     [("Replication/Raft/ReplicationPipeline.cs",
       "engine.Term != term",
       "engine.Term < 0")],
     [("Replication.Tests", "PipelineTests")]),
    ("a former leader sends a later leader's entries as its own",
     [("Replication/Transport/AppendSender.cs",
       "if (engine.Term != term ||",
       "if (engine.Term < 0 ||")],
     [("Replication.Tests", "PipelineTests")]),
    ("a candidate's newer member list is ignored",
     [("Replication/Transport/PeerServer.cs",
       "request.ConfigurationVersion > local.Members.Version",
       "request.ConfigurationVersion < 0")],
     [("Replication.Tests", "MembershipTests")]),
    ("the term in a pre-vote response is ignored",
     [("Replication/Transport/PeerMember.Votes.cs",
       "if (response.Term > term + 1)",
       "if (response.Term < 0)")],
     [("Replication.Tests", "Raft.ElectionTests")]),
    ("a vote needs two disk writes instead of one",
     [("Replication/Wal/SegmentLog.Votes.cs",
       "resetLastVote ? PredictVote(term) :",
       "resetLastVote ? null :")],
     [("Replication.Tests", "Raft.ElectionTests")]),
    ("a new leader's first round begins after its first entry",
     [("Replication/Transport/PeerMember.cs",
       "replicationState.NextIndex = startIndex;",
       "replicationState.NextIndex = dotNextStartIndex;")],
     [("Replication.Tests", "Raft.ElectionTests")]),
    ("a node follows a leader whose history conflicts with its own",
     [("Replication/Transport/AppendGate.cs",
       "if (newConflict is not null && conflict is null)",
       "if (newConflict is not null && conflict is not null)")],
     [("Replication.Tests", "HistoryConflictTests")]),
    ("a repair erases a disputed copy",
     [("StateMachine/Repairs/RepairConsent.cs",
       "if (CopyDamage.IsDisputed(damaged) && !AcceptsLoss(shard, damaged.WorkerId))",
       "if (CopyDamage.IsDisputed(damaged) && damaged.WorkerId == 0)")],
     [("StateMachine.Tests", "ExhaustiveTests.Explore_AScrubThatContradictsAMark")]),
    ("a mark from before a restore allows an unasked repair",
     [("StateMachine/Repairs/RepairConsent.cs",
       "shard.WasRestoredSince(origin.Epoch)",
       "shard.Epoch < origin.Epoch")],
     [("StateMachine.Tests", "ExhaustiveTests.Explore_ARestoreDuringARepair")]),
]
# The analyzers would reject some defects at build time. They are turned off, so that the tests have to find them.
BUILD_OPTIONS = ["-p:TreatWarningsAsErrors=false", "-p:RunAnalyzers=false", "-v", "quiet", "-clp:NoSummary;ErrorsOnly"]


NO_DEFECT = "no defect"
# One run in this many is also made without any defect, as a control.
CONTROL_EVERY = 10
# The defects take turns of this many runs, so that all have about the same number of runs when the time is up.
RUNS_PER_TURN = 5
# The simulation uses this many consecutive seeds, starting at VECTRON_SEED.
SEEDS_PER_RUN = 1_000


def build(tree, project, output, log):
    """Builds a test project into the output folder, unless that folder exists. Returns False if the build fails."""
    if os.path.exists(output):
        return True
    path = f"tests/Vectron.PlacementDriver.{project}"
    if subprocess.run(["dotnet", "build", path, *BUILD_OPTIONS], cwd=tree, stdout=log, stderr=log).returncode:
        return False
    shutil.copytree(os.path.join(tree, path, "bin/Debug/net10.0"), output + ".part", dirs_exist_ok=True)
    os.rename(output + ".part", output)
    return True


def suite_fails(output, project, pattern, seed, log):
    """Runs a suite and returns whether it failed or was aborted. Exits the script if no test ran."""
    names = "|".join(f"FullyQualifiedName~{each}" for each in pattern.split("|"))
    process = subprocess.run(
        ["dotnet", "test", os.path.join(output, f"Vectron.PlacementDriver.{project}.dll"), "--filter", names],
        env={**os.environ, "VECTRON_SEED": str(seed)}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    log.write(process.stdout)
    log.flush()
    summary = re.search(r"(Passed|Failed)! +- Failed: +(\d+), Passed: +(\d+)", process.stdout)
    if not summary and "Test Run Aborted" not in process.stdout:
        sys.exit(f"{project} {pattern}: no test ran\n{process.stdout[-2000:]}")
    return process.returncode != 0


def find_outdated_edits(root):
    """Returns a message for each edit in DEFECTS whose original code is no longer in its file."""
    outdated = []
    for name, edits, _ in DEFECTS:
        for file, original_code, _ in edits:
            path = os.path.join(root, SRC + file)
            if not os.path.exists(path) or original_code not in open(path, encoding="utf-8").read():
                outdated.append(f"{name}: the code to replace is not in {file}")
    return outdated


def inject_defect(tree, name, edits):
    """Applies a defect's edits. Returns the original text of each changed file, by path."""
    original_texts = {}
    for file, original_code, defective_code in edits:
        path = os.path.join(tree, SRC + file)
        text = open(path, encoding="utf-8").read()
        original_texts.setdefault(path, text)
        open(path, "w", encoding="utf-8").write(text.replace(original_code, defective_code, 1))
    return original_texts


def restore(original_texts):
    for path, text in original_texts.items():
        open(path, "w", encoding="utf-8").write(text)


class Detection:
    """Builds and runs the tests for one invocation of the script, and records the results."""

    def __init__(self, root, report, deadline, runs_all_suites):
        self.commit = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=root, text=True).strip()
        self.build_cache = os.path.join(root, "artifacts/detection", self.commit[:12])
        self.report, self.deadline, self.runs_all_suites = report, deadline, runs_all_suites
        self.tree = tempfile.mkdtemp(prefix="vectron-detection-")
        os.makedirs(self.build_cache, exist_ok=True)
        os.makedirs(os.path.dirname(report), exist_ok=True)
        self.log = open(os.path.join(self.build_cache, "log"), "a", encoding="utf-8")
        self.results = read_report(report)

    def get_remaining_suites(self, name, suites, run_number):
        """Returns the suites that a run still has to execute. A run with a defect is complete once it is in the report.
        A control run covers only the suites of the selected defects, so a later invocation may add more suites to it."""
        recorded = [each["asked"] for each in self.results if each["defect"] == name and each["run"] == run_number]
        if name != NO_DEFECT:
            return [] if recorded else suites
        return [(project, pattern) for project, pattern in suites if not any(f"{project} {pattern}" in each for each in recorded)]

    def is_time_up(self):
        return time.time() > self.deadline

    def run_defect(self, name, edits, suites, runs):
        """Builds the tests with one defect, and makes those of the given runs that are not complete yet."""
        remaining_by_run = {run_number: self.get_remaining_suites(name, suites, run_number) for run_number in runs}
        projects = {project for each in remaining_by_run.values() for project, _ in each}
        if not projects:
            return
        outputs = {project: os.path.join(self.build_cache, re.sub(r"\W+", "-", f"{name} {project}")) for project in sorted(projects)}
        original_texts = inject_defect(self.tree, name, edits)
        try:
            for project, output in outputs.items():
                if not build(self.tree, project, output, self.log):
                    sys.exit(f"{name}: {project} does not build, see {self.log.name}")
        finally:
            restore(original_texts)
        for run_number, remaining_suites in remaining_by_run.items():
            if self.is_time_up():
                return
            if remaining_suites:
                self.run_once(name, remaining_suites, outputs, run_number)

    def run_once(self, name, suites, outputs, run_number):
        seed = 1 + (run_number - 1) * SEEDS_PER_RUN
        failed_by_suite, start_time = {}, time.time()
        for project, pattern in suites:
            failed_by_suite[f"{project} {pattern}"] = suite_fails(outputs[project], project, pattern, seed, self.log)
            if failed_by_suite[f"{project} {pattern}"] and not self.runs_all_suites and name != NO_DEFECT:
                break
        result = {"defect": name, "run": run_number, "seed": seed, "asked": failed_by_suite,
                  "seconds": round(time.time() - start_time, 1), "commit": self.commit}
        self.results.append(result)
        with open(self.report, "a", encoding="utf-8") as file:
            file.write(json.dumps(result) + "\n")
        print(f"{name}, run {run_number}: tests {'failed' if any(failed_by_suite.values()) else 'passed'} after {result['seconds']} s", flush=True)


def read_report(report):
    return [json.loads(line) for line in open(report, encoding="utf-8")] if os.path.exists(report) else []


def print_table(results):
    """Prints the results as a table. Returns a message for each defect found too rarely and each failed control run."""
    problems = []
    by_defect = collections.defaultdict(list)
    for each in results:
        by_defect[each["defect"]].append(each)
    print("| defect | failed runs of each test suite | runs that found the defect |\n|---|---|---|")
    for name in [name for name, _, _ in DEFECTS if name in by_defect]:
        runs = by_defect[name]
        outcomes_by_suite = collections.defaultdict(list)
        for each in runs:
            for suite, failed in each["asked"].items():
                outcomes_by_suite[suite].append(failed)
        found = sum(any(each["asked"].values()) for each in runs)
        suite_summaries = []
        for suite, outcomes in outcomes_by_suite.items():
            project, pattern = suite.split(" ", 1)
            suite_summaries.append(f"`{pattern.replace('|', '`, `')}` in `{project}` {sum(outcomes)} of {len(outcomes)}")
        print(f"| {name} | {'; '.join(suite_summaries)} | {found} of {len(runs)} |")
        if found < 0.95 * len(runs):
            problems.append(f"not found often enough: {name}")
    control_failures = [f"tests failed without a defect: {suite}, run {each['run']}" for each in by_defect[NO_DEFECT] for suite, failed in each["asked"].items() if failed]
    suite_count = sum(len(each["asked"]) for each in by_defect[NO_DEFECT])
    print(f"\n{len(results)} runs, {len(by_defect[NO_DEFECT])} of them without a defect. "
          f"Those executed {suite_count} test suites, of which {len(control_failures)} failed")
    return problems + control_failures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--times", type=int)
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--report", default=None)
    parser.add_argument("--table", action="store_true")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("names", nargs="*")
    args = parser.parse_args()
    root = subprocess.check_output(["git", "rev-parse", "--show-toplevel"], text=True).strip()
    outdated = find_outdated_edits(root)
    if args.check or outdated:
        print("\n".join(outdated) or "every defect can be applied to the current code")
        sys.exit(len(outdated) > 0)
    is_repeated = args.times is not None
    report = os.path.abspath(args.report or os.path.join(root, "artifacts", "detection.jsonl" if is_repeated or args.table else "detection-once.jsonl"))
    if args.table:
        sys.exit(len(print_table(read_report(report))) > 0)
    if not is_repeated and os.path.exists(report):
        os.remove(report)
    selected = [each for each in DEFECTS if not args.names or any(part in each[0] for part in args.names)]
    suites = sorted({suite for _, _, defect_suites in selected for suite in defect_suites})
    detection = Detection(root, report, time.time() + args.minutes * 60 if is_repeated else float("inf"), runs_all_suites=not is_repeated)
    subprocess.check_call(["git", "worktree", "add", "-q", "--detach", "--force", detection.tree, "HEAD"], cwd=root)
    try:
        times = args.times or 1
        for first in range(1, times + 1, RUNS_PER_TURN):
            runs = range(first, min(first + RUNS_PER_TURN, times + 1))
            for name, edits, defect_suites in selected:
                detection.run_defect(name, edits, defect_suites, runs)
            detection.run_defect(NO_DEFECT, [], suites, [each for each in runs if each % CONTROL_EVERY == 1])
            if detection.is_time_up():
                break
    finally:
        subprocess.call(["git", "worktree", "remove", "--force", detection.tree], cwd=root)
    problems = print_table(detection.results)
    print("\n".join(problems) or "every defect was found, and all tests passed without a defect")
    sys.exit(len(problems) > 0)


if __name__ == "__main__":
    main()
