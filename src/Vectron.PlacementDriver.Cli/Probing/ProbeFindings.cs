using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Describes the failures of <c>doctor --probe</c>. Workers that fail alike share a finding.</summary>
internal static class ProbeFindings
{
    private const int MaxListedIds = 100;

    private const string CheckAddress = "check that the worker announces an address that gateways can reach";
    private const string KeepRunning = "Do not restart a worker that is still opening its shards";

    /// <summary>Returns the findings, likely causes first.</summary>
    /// <param name="result">What the workers answered.</param>
    /// <param name="reported">The driver's findings about workers and shards. They stay as they are.</param>
    public static HealthFinding[] Of(ProbeResult result, params IReadOnlyCollection<HealthFinding> reported) =>
        [.. DescribeFailures(result, reported), .. SilenceFindings.Of(result, reported)];

    private static IEnumerable<HealthFinding> DescribeFailures(ProbeResult result, IEnumerable<HealthFinding> reported)
    {
        var allCauses = result.FindAllCauses();
        var reachedNoWorker = allCauses.Count(failure => failure.IsUnreachable) == result.WorkerCount;
        var unevenIds = result.FindUnevenIds();
        var groups = result.FindCauses()
            .GroupBy(failure => (failure.Problem, failure.Read.IsToSilentWorker, IsSlow: IsSlow(failure, unevenIds)))
            .OrderBy(alike => alike.Key);
        foreach (var (position, alike) in groups.Index())
        {
            var finding = Describe([.. alike], result, alike.Key.IsSlow, reported);
            var blamesWorker = alike.Key is { IsToSilentWorker: false, Problem: not ProbeProblem.UnansweredLookup };
            if (reachedNoWorker && position == 0 && blamesWorker)
            {
                finding.Advice = "no worker was reached, so this machine may be the cause: "
                    + $"run the probe on a gateway's machine. If it fails there too, {finding.Advice}";
            }

            if (alike.Key.Problem == ProbeProblem.ExpiredLease && !result.WasLeaseAccepted)
            {
                finding.Problem = "this machine's clock may be behind, because no worker accepts its lease: "
                    + finding.Problem;
                finding.Advice = $"check this machine's clock first. If it is right, {finding.Advice}";
            }

            // If packets are lost everywhere, chance decides which worker fails twice.
            if (alike.First().MayBePacketLoss && !alike.Key.IsToSilentWorker)
            {
                finding.Problem += NameOtherAffected(result, alike);
            }

            yield return finding;
        }
    }

    private static bool WarnsAgainstRestart(HealthFinding finding, ulong[] workerIds) =>
        finding.WarnsAgainstRestart && finding.GetAllWorkerIds().Intersect(workerIds).Any();

    // Such a worker has answered other reads, so neither its address nor a deadlock explains the timeout.
    private static bool IsSlow(ProbeFailure failure, ImmutableHashSet<ulong> unevenIds) =>
        failure is { HasTimedOut: true, Read.IsToSilentWorker: false }
        && unevenIds.Contains(failure.Read.Worker.WorkerId);

    private static string NameOtherAffected(ProbeResult result, IEnumerable<ProbeFailure> alike)
    {
        var ids = UnevenReads.FindAffectedIds(result).Except(alike.Select(failure => failure.Read.Worker.WorkerId));
        return ids.IsEmpty ? "" : $". Reads from {WorkerNames.Of(ids)} failed, were repeated or were slow as well";
    }

    private static string DescribeSlowness(ProbeResult result, ulong[] ids)
    {
        var times = UnevenReads.CompareTimes(result, ids) is { } comparison ? $" ({comparison})" : "";
        return $"is slow: it answers some reads, and others time out{times}";
    }

    private static HealthFinding Describe(
        ProbeFailure[] alike, ProbeResult result, bool isSlow, IEnumerable<HealthFinding> reported)
    {
        var first = alike[0];
        var worker = first.Read.Worker;
        var workerIds = Array.ConvertAll(alike, failure => failure.Read.Worker.WorkerId);
        var (problem, advice) = isSlow
            ? (DescribeSlowness(result, workerIds), UnevenReads.Advise(result, workerIds))
            : (DescribeProblem(first), Advise(alike));
        var allowsRestart = first.Problem == ProbeProblem.Hang
            || first is { Problem: ProbeProblem.NoAnswer, Read.IsToSilentWorker: false };
        if (allowsRestart && !isSlow && reported.Any(each => WarnsAgainstRestart(each, workerIds)))
        {
            advice += ProbeAdvice.OverrulesWarning;
        }

        var finding = Findings.Error(
            $"worker {worker.WorkerId} at {worker.GrpcAddress} {problem}{NameOthers(workerIds[1..])}", advice);
        finding.Check = GetCheck(first).Name;
        finding.Count = workerIds.Length;
        finding.WorkerIds.AddRange(workerIds.Take(MaxListedIds));
        finding.WarnsAgainstRestart = first is { Problem: ProbeProblem.FailedRead, Read.IsToSilentWorker: false };

        // These faults can outlast what seems to be their cause, such as a worker's restarts.
        if (first.IsUnanswered || first is { IsUnreachable: true, Read.IsToSilentWorker: false })
        {
            finding.Summary.Essential = finding.Advice;
        }

        if (!first.IsUnreachable)
        {
            finding.ShardIds.AddRange(alike.Select(each => each.Read.Route.ShardId).Distinct().Take(MaxListedIds));
        }

        return finding;
    }

    private static CheckDefinition GetCheck(ProbeFailure failure) => failure switch
    {
        { IsUnreachable: true } => Checks.ProbeUnreachable,
        { Problem: ProbeProblem.ExpiredLease } => Checks.ProbeClock,
        { Problem: ProbeProblem.RefusedEpoch } => Checks.ProbeEpoch,
        _ => Checks.ProbeRead,
    };

    private static string DescribeProblem(ProbeFailure failure)
    {
        var route = failure.Read.Route;
        var shard = $"shard {route.ShardId} of '{route.Collection}'";
        var problem = failure.Problem switch
        {
            ProbeProblem.UnansweredLookup => $"could not be asked: {failure.Detail}",
            ProbeProblem.UnknownHost => "has a host name that cannot be resolved",
            ProbeProblem.ClosedPort => "refuses connections",
            ProbeProblem.ConnectTimeout => "does not respond to attempts to connect",
            ProbeProblem.NoConnection => $"cannot be reached ({failure.Detail})",
            ProbeProblem.BrokenConnection => $"accepts a connection, which then fails ({failure.Detail})",
            ProbeProblem.OtherProgram => $"is not the program that answers there ({failure.Detail})",
            ProbeProblem.ExpiredLease =>
                $"refuses reads ({failure.Detail}), so its clock is over "
                + $"{WorkerProbe.LeaseDuration.TotalSeconds} s ahead of this machine's",
            ProbeProblem.Hang => $"may hang: it leaves a read of {shard} unanswered, while other replicas answer",
            ProbeProblem.RefusedEpoch => $"refuses epoch {route.Epoch} of {shard} ({failure.Detail})",
            ProbeProblem.NoAnswer => $"accepts a connection and leaves a read of {shard} unanswered",
            _ => $"fails a read of {shard} ({failure.Detail})",
        };
        if (failure.Read.IsToSilentWorker)
        {
            return $"{problem}, and its heartbeats have stopped";
        }

        var saysEnough = failure.Problem is ProbeProblem.Hang or ProbeProblem.ExpiredLease
            or ProbeProblem.UnansweredLookup;
        return saysEnough ? problem : $"{problem}, but is in the routes";
    }

    private static string NameOthers(ulong[] ids) => ids switch
    {
        [] => "",
        [var id] => $". Worker {id} has the same problem",
        _ => $". Workers {WorkerNames.List(ids)} have the same problem",
    };

    private static AdviceText Advise(ProbeFailure[] alike)
    {
        var failure = alike[0];
        var reads = Array.ConvertAll(alike, each => each.Read);
        return failure.Problem switch
        {
            ProbeProblem.Hang => ProbeAdvice.ForHang(reads),
            ProbeProblem.ExpiredLease => "set the worker's clock, and keep the clocks of all machines synchronized",
            ProbeProblem.UnansweredLookup => AddressFailure.LookupAdvice,
            _ when failure.Read.IsToSilentWorker => "check the worker's process, machine and network",
            ProbeProblem.NoAnswer => ProbeAdvice.ForHang(reads),
            ProbeProblem.UnknownHost => $"check DNS, and {CheckAddress}",
            ProbeProblem.ClosedPort => $"open or publish its gRPC port, and {CheckAddress}",
            ProbeProblem.ConnectTimeout or ProbeProblem.NoConnection =>
                $"open or publish its gRPC port, check the network to it for packet loss, and {CheckAddress}",
            ProbeProblem.BrokenConnection or ProbeProblem.OtherProgram =>
                "check that this port leads to the worker's gRPC port, without TLS",
            ProbeProblem.RefusedEpoch =>
                "check that this address leads to this worker, and look in its log why it does not apply its list",
            _ => $"look at the worker's log and load, and at its Raft connections to the others. {KeepRunning}",
        };
    }
}
