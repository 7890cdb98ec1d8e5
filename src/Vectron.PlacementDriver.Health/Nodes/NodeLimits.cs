using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>The words for a node's limits, in its log and in findings.</summary>
public static class NodeLimits
{
    /// <summary>Names a limit by its flag, if it has one.</summary>
    public static string Describe(NodeLimit limit) => limit switch
    {
        NodeLimit.WorkerRate => "-worker-rate-limit",
        NodeLimit.GatewayRate => "-gateway-rate-limit",
        NodeLimit.Queue => "a full write queue (-max-queue)",
        NodeLimit.Connections => "-max-connections",
        NodeLimit.Overload => "too many calls in flight",
        _ => "a limit",
    };

    /// <summary>Says what to do about refusals.</summary>
    public static string Advise(NodeLimit limit) => limit switch
    {
        NodeLimit.WorkerRate or NodeLimit.GatewayRate =>
            $"slow down the caller, or raise {Describe(limit)} on every node",
        NodeLimit.Queue =>
            "slow down the client that writes most, and check the nodes' disks. "
                + "A larger -max-queue helps only with short bursts",
        NodeLimit.Connections =>
            "look for clients that do not reuse connections, or raise -max-connections and the open file limit",
        NodeLimit.Overload => "slow down the heaviest caller, which the node logs, or use faster machines",
        _ => "see the node's log",
    };
}
