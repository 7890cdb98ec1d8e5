namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about the results of scrubs.</summary>
internal static partial class EnglishMessages
{
    private const string FanOutAdvice = "Check that the workers run with VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0";

    private static (MessageCode Code, string Template)[] Scrubs =>
    [
        (MessageCode.CopiesStale, "a scrub found that worker {0} holds old values or deleted vectors in {1} of its shards, starting with shard {2}: routes avoid these copies"),
        (MessageCode.PoorIndexFound, "a scrub found that worker {0} has a poor index in {1} of its shards, "
            + "starting with shard {2}: routes avoid these replicas. " + FanOutAdvice),
        (MessageCode.IndexGoodAgain, "a scrub found that the index of worker {0} is good again in {1} of its shards, starting with shard {2}"),
        (MessageCode.ConfirmedIndexPoor, "worker {0} is not confirmed: "
            + "the last scrub found a poor index in its replica of shard {1}. " + FanOutAdvice),
    ];
}
