using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>
/// The English text of every message. <see cref="MessageTable"/> explains the placeholders. Texts may be
/// reworded, because the state hash does not depend on them.
/// </summary>
internal static partial class EnglishMessages
{
    public static MessageTable Table { get; } = new(
        QuotedText.Of,
        [
            .. Placement, .. Cluster, .. Entities, .. Moves, .. Plans, .. Copies, .. Scrubs, .. Splits,
            .. PlacementFixes,
            .. Planning, .. Revocations, .. Repairs, .. Events, .. Pools,
        ]);

    /// <summary>Has the texts of <see cref="Table"/>, but neither shortens nor escapes what it quotes.</summary>
    public static MessageTable WholeNamesTable { get; } = new(value => $"'{value}'", []);
}
