namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>What a node learned about one initial member on its first start.</summary>
/// <param name="Identity">The member's identity; null while there is a problem.</param>
/// <param name="Problem">Why the member cannot be accepted yet; null if there is no problem.</param>
internal sealed record InitialMemberResult(PeerIdentity? Identity, string? Problem);
