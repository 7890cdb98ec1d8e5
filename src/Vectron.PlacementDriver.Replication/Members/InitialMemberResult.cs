namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>What a node that is starting for the first time has learned about one initial member.</summary>
/// <param name="Identity">The member's identity; null while there is a problem.</param>
/// <param name="Problem">Why the member cannot be accepted yet; null if there is no problem.</param>
/// <param name="MaxFeatureLevel">The highest level that the member supports; 0 while there is a problem.</param>
internal sealed record InitialMemberResult(PeerIdentity? Identity, string? Problem, int MaxFeatureLevel = 0);
