namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>What whoever asks for several shards must know about Vectron's gateways.</summary>
internal static class FanOut
{
    public const string Reminder =
        "With several shards, gateways need SEARCH_FANOUT_ENABLED=true, or each search reads only one shard.";
}
