using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Reports the workers and gateways that nodes refuse, unless their certificates have only expired.</summary>
public static class RefusedClientChecker
{
    private const int MaxNamed = 10;

    /// <summary>Reports all refused clients in one finding, with the reason for the first.</summary>
    /// <remarks>
    /// Anyone who reaches a node can cause it, so it is a warning, which changes no exit code. The stray call of a
    /// stranger is only a risk.
    /// </remarks>
    internal static IEnumerable<HealthFinding> Check(GetClusterStatusResponse status)
    {
        var refusals = FindRefusals(status).DistinctBy(refusal => refusal.Client).ToArray();
        if (refusals.Length == 0)
        {
            yield break;
        }

        var problem = $"calls of {refusals[0].Client} were refused in the last minute: {refusals[0].Reason}";
        if (refusals.Length > 1)
        {
            var others = string.Join(", ", refusals.Take(1..MaxNamed).Select(refusal => refusal.Client));
            var unnamed = refusals.Length > MaxNamed ? $", and at least {refusals.Length - MaxNamed} more" : "";
            problem += $". The nodes also refused {others}{unnamed}";
        }

        var finding = Findings.Warning(
            problem, "give each refused client its own certificate of this cluster, and reload its proxy");
        finding.Degrades = FindRefusals(status).Any(refusal => !refusal.IsStray);
        finding.Count = refusals.Length;
        yield return finding;
    }

    /// <summary>Reports the unknown workers that got no id, because their disks have held shards.</summary>
    internal static IEnumerable<HealthFinding> CheckUnknownDisks(GetClusterStatusResponse status) => ListAll(status)
        .Where(refusal => refusal.HasUnknownDisk)
        .DistinctBy(refusal => refusal.WorkerRaftAddress)
        .Select(refusal => Findings.Warning(
            $"the unknown worker at {refusal.WorkerRaftAddress} was refused, because its disk has held shards",
            "check its raft address and its driver address, and keep its disk. Its log names the other causes"));

    /// <summary>Returns all nodes' recent refusals of credentials.</summary>
    public static IEnumerable<ClientRefusal> FindRefusals(GetClusterStatusResponse status) =>
        ListAll(status).Where(refusal => !refusal.HasUnknownDisk);

    private static IEnumerable<ClientRefusal> ListAll(GetClusterStatusResponse status) =>
        status.GetAnsweringMembers().SelectMany(node => node.ClientRefusals);
}
