namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>The conditions of a cluster that hold moves back. Plans and progress reports end with them.</summary>
internal static class ClusterNotes
{
    /// <summary>One sentence or two for each condition that applies.</summary>
    public static IEnumerable<string> Of(PlacementSnapshot snapshot) =>
        new[] { ProtocolSentences.Of(snapshot), SpareSentences.Of(snapshot), CopySentences.OfMarked(snapshot), CopySentences.Of(snapshot) }
            .OfType<string>()
            .Select(note => note + ".");
}
