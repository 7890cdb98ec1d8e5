namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>A replica's vector count and log index, from one heartbeat.</summary>
internal sealed record CountReport(ulong ShardId, ulong WorkerId, ulong Index, long Vectors);
