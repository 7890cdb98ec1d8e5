using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Reports the callers that nodes refuse because of their limits on rates, queues and connections.</summary>
public static class LimitedClientChecker
{
    private const int MaxNamed = 3;

    /// <summary>Reports each limit in one finding.</summary>
    /// <remarks>
    /// Any caller can cause it, so it is a warning, which changes no exit code. A short burst is only a risk.
    /// </remarks>
    public static IEnumerable<HealthFinding> Check(GetClusterStatusResponse status) =>
        FindLimits(status).Select(limit => Describe(status, limit));

    /// <summary>The limits that have refused a caller, in the order of their findings.</summary>
    public static IEnumerable<NodeLimit> FindLimits(GetClusterStatusResponse status) =>
        ListAll(status).Select(refusal => refusal.Limit).Distinct().Order();

    /// <summary>All nodes' recent refusals by one limit.</summary>
    public static IEnumerable<LimitRefusal> FindRefusals(GetClusterStatusResponse status, NodeLimit limit) =>
        ListAll(status).Where(refusal => refusal.Limit == limit);

    private static HealthFinding Describe(GetClusterStatusResponse status, NodeLimit limit)
    {
        var refusals = FindRefusals(status, limit).OrderByDescending(refusal => refusal.IsLasting).ToArray();
        var clients = refusals.Select(refusal => refusal.Client).Distinct().ToArray();
        var unnamed = clients.Length > MaxNamed ? $" and at least {clients.Length - MaxNamed} more" : "";
        var nodeIds = status.GetAnsweringMembers()
            .Where(node => node.LimitRefusals.Any(refusal => refusal.Limit == limit))
            .Select(node => node.NodeId)
            .ToArray();
        var nodes = $"{(nodeIds.Length == 1 ? "node" : "nodes")} {string.Join(", ", nodeIds)}";
        var brief = $"{nodes} refused {string.Join(", ", clients.Take(MaxNamed))}{unnamed} "
            + $"because of {NodeLimits.Describe(limit)}";

        // A slow node is the cause of a finding with its id, but it does not explain the other limits.
        var dependsOnSpeed = limit is NodeLimit.Queue or NodeLimit.Overload;
        var finding = Findings.Warning(
            $"in the last minute, {brief}", NodeLimits.Advise(limit), dependsOnSpeed ? nodeIds : []);
        finding.Degrades = refusals[0].IsLasting;
        finding.Count = clients.Length;
        finding.Summary.Brief = brief;
        return finding;
    }

    private static IEnumerable<LimitRefusal> ListAll(GetClusterStatusResponse status) =>
        status.GetAnsweringMembers().SelectMany(node => node.LimitRefusals);
}
