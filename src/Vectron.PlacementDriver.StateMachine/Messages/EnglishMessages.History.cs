namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about outages, and other events that only the history records.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Events =>
    [
        (MessageCode.MajorityLost, "writes to {0} fail: shards lost their majority with {1}"),
        (MessageCode.LastRouteLost, "reads and writes of {0} fail: shards lost their last route with {1}"),
        (MessageCode.OutageSpread, "the outage of {0} has spread, and now involves {1}"),
        (MessageCode.RouteRegained, "reads of {0} work again, but writes still fail; the outage involves {1}"),
        (MessageCode.OutageEnded, "the outage of {0} ended after {2}; it involved {1}"),
        (MessageCode.OutageEndedByDeletion, "the outage of {0} ended by deletion after {2}; it involved {1}"),
        (MessageCode.OutageCollections, "{0:collection}"),
        (MessageCode.OutageWorkers, "{0:worker}"),
        (MessageCode.OutageLength, "at most {0} s"),
        (MessageCode.SettingsChanged, "{0}"),
        (MessageCode.SettingChanged, "{0} was changed from {1} to {2}"),
        (MessageCode.DrainCompleted, "the drain of worker {0} is complete: it holds no replicas"),
        (MessageCode.NodeLost, "the driver's node {0} has stopped answering"),
        (MessageCode.NodeReturned, "the driver's node {0} answers again"),
        (MessageCode.LeaderElected, "node {0} became the driver's leader in term {1}"),
    ];
}
