using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Turns a collection's delete protection on or off. Rejected with <see cref="RejectionReason.NotFound"/> if the
/// collection does not exist.
/// </summary>
public sealed record SetDeleteProtection(string Name, bool IsProtected) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => CollectionRule.ValidateCollectionName(Name);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level3.CollectionOptions;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        if (collection.IsDeleteProtected != IsProtected)
        {
            draft.Put(collection with { IsDeleteProtected = IsProtected });
            var code = IsProtected ? MessageCode.CollectionProtected : MessageCode.CollectionUnprotected;
            draft.AddHistoryEntry(HistorySubject.Collection, code.With(Name), collection: Name);
        }

        return CommandOutcome.Accepted();
    }
}
