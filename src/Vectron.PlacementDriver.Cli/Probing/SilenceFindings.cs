using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Says what the probe has seen of the workers that the driver reports as silent. The driver calls no worker, so it can
/// only guess whether one has stopped, hangs, or is cut off.
/// </summary>
internal static class SilenceFindings
{
    /// <summary>Returns the probe's findings. None is more severe than the driver's about the same workers.</summary>
    public static IEnumerable<HealthFinding> Of(ProbeResult result, IReadOnlyCollection<HealthFinding> reported)
    {
        var silences = reported.Where(IsAboutSilence).ToArray();
        HealthFinding?[] findings = [FindRunning(result, silences, reported), FindFrozen(result, silences)];
        return findings.OfType<HealthFinding>();
    }

    private static bool IsAboutSilence(HealthFinding finding) =>
        finding.Is(Checks.WorkerDown) || finding.Is(Checks.CommonCause) || finding.Is(Checks.WorkerSuspect);

    private static HealthFinding? FindRunning(
        ProbeResult result, HealthFinding[] silences, IEnumerable<HealthFinding> reported)
    {
        var hungIds = result.FindCauses()
            .Where(failure => failure.IsUnanswered)
            .Select(failure => failure.Read.Worker.WorkerId);
        ulong[] ids = [.. silences.SelectMany(each => each.WorkerIds).Intersect(result.AnsweringIds).Except(hungIds)];
        if (ids.Length == 0)
        {
            return null;
        }

        var fact = WorkerNames.Of(ids, "answers reads, so it runs", "answer reads, so they run");
        var isOutageReported = reported.Any(
            each => each.Is(Checks.ShardsNoMajority) || each.Is(Checks.ShardsLeaderless));
        var problem = isOutageReported && result.HaveAllAnswered
            ? $"{fact}. So do all others, and the driver knows of leaders and majorities only from heartbeats"
            : fact;
        var (subject, proxy, restart) = ids.Length == 1
            ? ("its", "proxy, which needs", "it")
            : ("their", "proxies, which need", "them");
        var advice = $"check {subject} {proxy} the nodes' HTTP port too, {subject} certificates, "
            + $"and {subject} network to the driver. Do not restart {restart}. "
            + "A worker that starts many shards is silent for up to two minutes";
        var finding = Create(Checks.ProbeRunning, ids, silences, problem, advice);
        finding.WarnsAgainstRestart = true;
        return finding;
    }

    // Without a majority, no other replica can answer and show that these workers hang.
    private static HealthFinding? FindFrozen(ProbeResult result, HealthFinding[] silences)
    {
        var explainedIds = result.AnsweringIds.Union(result.FindCauses().Select(each => each.Read.Worker.WorkerId));
        var unanswered = result.FindAllCauses()
            .Where(failure => failure is { Problem: ProbeProblem.NoAnswer, Read.IsToSilentWorker: true })
            .ExceptBy(explainedIds, failure => failure.Read.Worker.WorkerId)
            .ToDictionary(failure => failure.Read.Worker.WorkerId, failure => failure.Read);

        // If other workers of a silent group are gone, they may be why these get no majority.
        ulong[] ids =
        [
            .. silences.Where(each => !each.HasCommonCause && each.Count <= unanswered.Count)
                .Where(each => each.WorkerIds.All(unanswered.ContainsKey))
                .SelectMany(each => each.WorkerIds)
                .Distinct(),
        ];
        if (ids.Length == 0)
        {
            return null;
        }

        var problem = WorkerNames.Of(
            ids,
            "may be frozen: it accepts connections, and answers no read",
            "may be frozen: they accept connections, and answer no read");
        var advice = "check first that the proxies reach the driver. If they do, "
            + ProbeAdvice.ForHang(Array.ConvertAll(ids, id => unanswered[id])) + ProbeAdvice.OverrulesWarning;
        var finding = Create(Checks.ProbeRead, ids, silences, problem, advice);
        finding.Summary.Essential = finding.Advice;
        return finding;
    }

    private static HealthFinding Create(
        CheckDefinition check, ulong[] ids, HealthFinding[] silences, string problem, AdviceText advice)
    {
        var explained = Array.FindAll(silences, silence => silence.WorkerIds.Intersect(ids).Any());
        var finding = Findings.Create(isError: explained.Any(Findings.IsError), problem, advice);
        finding.Check = check.Name;
        finding.Degrades = explained.Any(silence => silence.Degrades);
        finding.Count = ids.Length;
        finding.WorkerIds.AddRange(ids.Order());
        return finding;
    }
}
