using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Access;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Stores the revoked names.</summary>
internal sealed partial class PlacementDraft
{
    /// <inheritdoc cref="PlacementSnapshot.Revocations"/>
    public ImmutableArray<Revocation>? Revocations { get; private set; }

    public void Put(Revocation revocation)
    {
        Revocations = RevocationList.Merge(Revocations, [revocation]);
        hasChanges = true;
    }
}
