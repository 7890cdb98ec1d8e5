using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Questions about the nodes in a cluster's status.</summary>
public static class NodeStatusExtensions
{
    /// <summary>The nodes that count as members.</summary>
    public static NodeStatus[] GetMembers(this GetClusterStatusResponse status) => [.. status.Nodes.Where(node => node.Member)];

    /// <summary>The members that reported their status.</summary>
    public static IEnumerable<NodeStatus> GetAnsweringMembers(this GetClusterStatusResponse status) =>
        status.GetMembers().Where(HasAnswered);

    /// <summary>
    /// The member that reports itself as the leader, with the highest term; null if there is none. The node that sent
    /// the status may be cut off from this leader.
    /// </summary>
    public static NodeStatus? FindLeader(this GetClusterStatusResponse status) =>
        status.GetAnsweringMembers().Where(node => node.Role == "leader").MaxBy(node => node.Term);

    /// <summary>The number of committed log entries that a node has not applied.</summary>
    public static long GetLag(this GetClusterStatusResponse status, NodeStatus node)
    {
        var highestCommitIndex = status.Nodes.Max(other => other.CommitIndex);
        return Math.Max(0, highestCommitIndex - node.AppliedIndex);
    }

    /// <summary>Whether the node reported its status. If not, <see cref="NodeStatus.Problem"/> says why.</summary>
    public static bool HasAnswered(this NodeStatus node) => node.Problem.Length == 0;

    /// <summary>Whether the node answered, and serves.</summary>
    public static bool IsServing(this NodeStatus node) => node.HasAnswered() && node.WaitingFor.Length == 0;

    /// <summary>The kind of problem of a node that did not answer.</summary>
    /// <remarks>A problem without a kind counts as silence.</remarks>
    public static NodeProblem GetProblemKind(this NodeStatus node) =>
        node.ProblemKind == NodeProblem.Unspecified ? NodeProblem.Silent : node.ProblemKind;

    /// <summary>Names the node in a message.</summary>
    public static string Describe(this NodeStatus node) => $"node {node.NodeId} at {node.RaftAddress}";
}
