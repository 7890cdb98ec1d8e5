using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Corrects the driver's advice with what the probe has seen. The driver calls no worker, so it can only guess whether
/// a silent one has stopped, hangs, or is cut off.
/// </summary>
internal static class ProbeAdvice
{
    /// <summary>What to do about a worker that may hang.</summary>
    public const string ForHang =
        "read its log: wait if it opens a shard, installs a snapshot or merges its index. "
        + "Otherwise restart it with its data directory";

    /// <summary>Changes the texts of the findings. Their checks and severities stay.</summary>
    public static void Adapt(IEnumerable<HealthFinding> findings, ProbeResult result)
    {
        var hungIds = result.FindCauses()
            .Where(failure => failure.Problem == ProbeProblem.Hang)
            .Select(failure => failure.Read.Worker.WorkerId)
            .ToHashSet();
        var runningIds = result.AnsweringIds.Except(hungIds);
        var unresponsiveIds = result.FindAllCauses()
            .Where(failure => failure is { Problem: ProbeProblem.NoAnswer, Read.IsToSilentWorker: true })
            .Select(failure => failure.Read.Worker.WorkerId)
            .Except(runningIds)
            .ToHashSet();
        foreach (var finding in findings)
        {
            if (IsAboutSilence(finding))
            {
                AdaptToRunning(finding, [.. finding.WorkerIds.Where(runningIds.Contains)]);
                AdaptToUnresponsive(finding, [.. finding.WorkerIds.Where(unresponsiveIds.Contains)]);
            }

            var isAboutOutage = finding.Is(Checks.ShardsNoMajority) || finding.Is(Checks.ShardsLeaderless);
            if (isAboutOutage && result.HaveAllAnswered)
            {
                const string Correction = ", as far as heartbeats show; but all workers answer reads";
                finding.Problem += Correction;
                finding.Summary?.Brief += finding.Summary.Brief.Length > 0 ? Correction : "";
            }

            var workerIds = finding.WorkerIds.Union(finding.Summary?.RelatedWorkerIds ?? []);
            AdaptToHung(finding, [.. workerIds.Where(hungIds.Contains)]);
        }
    }

    private static bool IsAboutSilence(HealthFinding finding) =>
        finding.Is(Checks.WorkerDown) || finding.Is(Checks.CommonCause) || finding.Is(Checks.WorkerSuspect);

    private static void AdaptToRunning(HealthFinding finding, ulong[] ids)
    {
        if (ids.Length == 0)
        {
            return;
        }

        if (!AreAllWorkersOf(finding, ids))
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
    }

    // Without a majority, no other replica can answer and show that these workers hang.
    private static void AdaptToUnresponsive(HealthFinding finding, ulong[] ids)
    {
        if (ids.Length == 0 || !AreAllWorkersOf(finding, ids))
        {
            return;
        }

        ReplaceAdvice(
            finding,
            "a silent worker that accepts connections and answers no read may be frozen. "
                + $"If its proxy reaches the driver, {ForHang}");
        finding.Summary?.Essential = "";
    }

    private static void AdaptToHung(HealthFinding finding, ulong[] ids)
    {
        if (ids.Length == 0)
        {
            return;
        }

        var hasSameSubject = IsAboutSilence(finding) || finding.Is(Checks.WorkerHung);
        if (hasSameSubject && AreAllWorkersOf(finding, ids))
        {
            ReplaceAdvice(finding, ids.Length == 1 ? ForHang : $"for each: {ForHang}");
            finding.Summary?.Essential = "";
            return;
        }

        finding.Advice = AddException(finding.Advice);
        finding.NextStep = AddException(finding.NextStep);
        finding.Summary?.GroupStep = AddException(finding.Summary.GroupStep);
        finding.Summary?.Essential = AddException(finding.Summary.Essential);

        string AddException(string advice) =>
            ForbidsRestart(advice) ? $"apart from {WorkerNames.Of(ids)}, which may hang: {advice}" : advice;
    }

    // No field marks such advice, and it may come from a node of an earlier release.
    private static bool ForbidsRestart(string advice) =>
        advice.Contains("not restart", StringComparison.Ordinal)
        || advice.Contains("restart none", StringComparison.Ordinal);

    // The list of a finding's workers may be shortened, but its count is not.
    private static bool AreAllWorkersOf(HealthFinding finding, ulong[] ids) =>
        ids.Length >= Math.Max(finding.Count, finding.WorkerIds.Count);

    private static void ReplaceAdvice(HealthFinding finding, string advice)
    {
        finding.Advice = advice;
        finding.NextStep = "";
        finding.Summary?.GroupStep = "";
    }
}
