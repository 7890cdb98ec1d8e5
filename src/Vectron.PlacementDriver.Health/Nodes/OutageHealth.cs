using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Adds to a node's own status what no node can report: that this client's read has failed.</summary>
public static class OutageHealth
{
    /// <summary>Marks the cluster as unavailable, and says why.</summary>
    /// <param name="status">The response of a local read, which is all there is while the cluster is down.</param>
    /// <param name="readFailure">Why the linearizable read failed; empty if it timed out.</param>
    public static void Mark(GetClusterStatusResponse status, string readFailure)
    {
        var reason = readFailure.Length > 0 ? readFailure : "the read timed out";
        var finding = Findings.Error(
            problem: "the cluster is not responding, so this report shows the local state of one node, "
                + $"which may be outdated: {reason}",
            advice: "check that a majority of the nodes are running, and that --address lists all of them");
        finding.Check = Checks.NoAnswer.Name;
        status.Health.NodeFindings.Insert(0, finding);
        ClusterVerdict.MarkUnavailable(status.Health);
    }
}
