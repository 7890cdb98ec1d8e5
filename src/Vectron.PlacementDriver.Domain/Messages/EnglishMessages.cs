using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>
/// The English text of every message, and the only place that turns codes into English. Texts may be reworded at any
/// time, because no state depends on them. "{0}" is the first argument, "{0:q}" the same in quotes.
/// </summary>
internal static partial class EnglishMessages
{
    public static MessageTable Table { get; } = new(QuotedText.Of, [.. Placement, .. Cluster, .. Entities, .. Moves, .. Plans, .. Copies]);
}
