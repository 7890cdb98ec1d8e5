namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>What whoever asks for several shards must know about Vectron's gateways.</summary>
public static class FanOut
{
    /// <summary>The sentence that tells them.</summary>
    public const string Reminder =
        "With several shards, gateways need SEARCH_FANOUT_ENABLED=true, or each search reads only one shard.";
}
