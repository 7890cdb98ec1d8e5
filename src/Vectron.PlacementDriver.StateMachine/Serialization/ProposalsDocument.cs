using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>The JSON document in which a follower forwards proposals.</summary>
internal sealed record ProposalsDocument(int Version, ImmutableArray<Proposal> Proposals);
