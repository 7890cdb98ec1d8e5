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
        Revocations = RevocationList.Put(Revocations, revocation);
        hasChanges = true;
    }

    public void Merge(ImmutableArray<Revocation> revocations)
    {
        Revocations = RevocationList.Merge(Revocations ?? [], revocations);
        hasChanges = true;
    }
}
