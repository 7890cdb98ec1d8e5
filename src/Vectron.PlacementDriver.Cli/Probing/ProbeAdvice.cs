using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Corrects the driver's advice with what the probe has seen. The driver calls no worker, so it can only guess whether
/// a silent one has stopped, hangs, or is cut off.
/// </summary>
internal static class ProbeAdvice
{
    /// <summary>Whether a worker lacks the recommended changes, so that a restart can harm it.</summary>
    public static bool IsUnchanged(WorkerView worker) =>
        !worker.SearchOnly && !worker.Capabilities.Contains("full_snapshots");

    /// <summary>What to do about workers that leave these reads unanswered.</summary>
    public static AdviceText ForHang(IReadOnlyCollection<ProbeRead> reads)
    {
        var isUnchanged = reads.Any(read => IsUnchanged(read.Worker));
        var advice = reads.All(read => read.IsToSilentWorker)
            ? HangAdvice.WithoutHeartbeats(isUnchanged)
            : HangAdvice.WithHeartbeats(isUnchanged) + ". Before a restart, rule out packet loss on the way to it";
        return reads.Count == 1 ? advice : "for each: " + advice;
    }

    /// <summary>Changes the texts of the findings. Their checks and severities stay.</summary>
    public static void Adapt(IEnumerable<HealthFinding> findings, ProbeResult result)
    {
        var hung = result.FindCauses()
            .Where(failure => failure.Problem == ProbeProblem.Hang || IsStuckWithHeartbeats(failure))
            .ToDictionary(failure => failure.Read.Worker.WorkerId, failure => failure.Read);
        var runningIds = result.AnsweringIds.Except(hung.Keys);
        var unresponsive = result.FindAllCauses()
            .Where(failure => failure is { Problem: ProbeProblem.NoAnswer, Read.IsToSilentWorker: true })
            .ExceptBy(runningIds, failure => failure.Read.Worker.WorkerId)
            .ToDictionary(failure => failure.Read.Worker.WorkerId, failure => failure.Read);
        foreach (var finding in findings)
        {
            if (IsAboutSilence(finding))
            {
                AdaptToRunning(finding, [.. finding.WorkerIds.Where(runningIds.Contains)]);
                AdaptToUnresponsive(finding, Pick(unresponsive, finding.WorkerIds));
            }

            var isAboutOutage = finding.Is(Checks.ShardsNoMajority) || finding.Is(Checks.ShardsLeaderless);
            if (isAboutOutage && result.HaveAllAnswered)
            {
                const string Correction = ", as far as heartbeats show; but all workers answer reads";
                finding.Problem += Correction;
                finding.Summary?.Brief += finding.Summary.Brief.Length > 0 ? Correction : "";
            }

            AdaptToHung(finding, Pick(hung, finding.GetAllWorkerIds()));
        }
    }

    private static bool IsStuckWithHeartbeats(ProbeFailure failure) =>
        failure is { IsUnanswered: true, Read.IsToSilentWorker: false };

    private static ProbeRead[] Pick(Dictionary<ulong, ProbeRead> readByWorker, IEnumerable<ulong> workerIds) =>
        [.. workerIds.Select(readByWorker.GetValueOrDefault).OfType<ProbeRead>()];

    private static bool IsAboutSilence(HealthFinding finding) =>
        finding.Is(Checks.WorkerDown) || finding.Is(Checks.CommonCause) || finding.Is(Checks.WorkerSuspect);

    private static void AdaptToRunning(HealthFinding finding, ulong[] ids)
    {
        if (ids.Length == 0)
        {
            return;
        }

        if (!AreAllWorkersOf(finding, ids.Length))
        {
            finding.Problem += $"; {WorkerNames.Of(ids, "answers reads, so it runs", "answer reads, so they run")}";
            return;
        }

        var (fact, subject, proxy, restart) = ids.Length == 1
            ? ("It answers reads, so it runs", "its", "proxy, which needs", "it")
            : ("They answer reads, so they run", "their", "proxies, which need", "them");
        finding.Problem += $". {fact}";
        ReplaceAdvice(
            finding,
            $"check {subject} {proxy} the nodes' HTTP port too, {subject} certificates, "
                + $"and {subject} network to the driver. Do not restart {restart}. "
                + "A worker that starts many shards is silent for up to two minutes");
        finding.WarnsAgainstRestart = true;
    }

    // Without a majority, no other replica can answer and show that these workers hang.
    private static void AdaptToUnresponsive(HealthFinding finding, ProbeRead[] reads)
    {
        if (reads.Length == 0 || !AreAllWorkersOf(finding, reads.Length))
        {
            return;
        }

        var advice = HangAdvice.WithoutHeartbeats(reads.Any(read => IsUnchanged(read.Worker)));
        AllowRestart(
            finding,
            "a silent worker that accepts connections and answers no read may be frozen. "
                + "If its proxy reaches the driver, " + advice);
    }

    private static void AdaptToHung(HealthFinding finding, ProbeRead[] reads)
    {
        if (reads.Length == 0)
        {
            return;
        }

        var hasSameSubject = IsAboutSilence(finding) || finding.Is(Checks.WorkerHung);
        if (hasSameSubject && AreAllWorkersOf(finding, reads.Length))
        {
            AllowRestart(finding, ForHang(reads));
            return;
        }

        if (!finding.WarnsAgainstRestart)
        {
            return;
        }

        var workers = WorkerNames.Of(Array.ConvertAll(reads, read => read.Worker.WorkerId));
        finding.Advice = AddException(finding.Advice);
        finding.NextStep = AddException(finding.NextStep);
        finding.Summary?.GroupStep = AddException(finding.Summary.GroupStep);
        finding.Summary?.Essential = AddException(finding.Summary.Essential);

        string AddException(string advice) =>
            advice.Length == 0 ? "" : $"apart from {workers}, which may hang: {advice}";
    }

    // The list of a finding's workers may be shortened, but its count is not.
    private static bool AreAllWorkersOf(HealthFinding finding, int workerCount) =>
        workerCount >= Math.Max(finding.Count, finding.WorkerIds.Count);

    private static void AllowRestart(HealthFinding finding, AdviceText advice)
    {
        ReplaceAdvice(finding, advice);
        finding.Summary?.Essential = "";
        finding.WarnsAgainstRestart = false;
    }

    private static void ReplaceAdvice(HealthFinding finding, AdviceText advice)
    {
        finding.Advice = advice.Text;
        finding.Commands.Clear();
        finding.Commands.AddRange(advice.Commands);
        finding.NextStep = "";
        finding.Summary?.GroupStep = "";
    }
}
