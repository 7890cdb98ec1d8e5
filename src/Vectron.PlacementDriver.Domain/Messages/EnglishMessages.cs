using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>
/// The English text of every message. "{0}" is the first argument, and "{0:q}" is that argument in quotes. Texts may be
/// reworded, because the state hash does not depend on them.
/// </summary>
internal static partial class EnglishMessages
{
    public static MessageTable Table { get; } = new(QuotedText.Of, [.. Placement, .. Cluster, .. Entities, .. Moves, .. Plans, .. Copies, .. Scrubs, .. PlacementFixes, .. Planning]);
}
