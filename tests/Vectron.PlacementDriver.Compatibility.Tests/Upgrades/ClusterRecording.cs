using System.Text.Json;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>What a released cluster held when its three nodes were killed.</summary>
/// <param name="FeatureLevel">The level of the cluster.</param>
/// <param name="Nodes">The nodes, from the shortest log to the longest.</param>
/// <param name="Acknowledged">The names in <paramref name="Answers"/> whose writes were acknowledged.</param>
/// <param name="Answers">
/// The <see cref="ClusterContents"/> that the release served from a copy, after the longest log had won the election.
/// </param>
internal sealed record ClusterRecording(
    int FeatureLevel,
    IReadOnlyList<ClusterRecording.NodeEnd> Nodes,
    IReadOnlyList<string> Acknowledged,
    IReadOnlyDictionary<string, string> Answers)
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Returns the path of the archive with the three data directories.</summary>
    public static string GetArchivePath(string name) => GoldenFiles.GetPath($"clusters/{name}.tar.gz");

    public static ClusterRecording Read(string name) =>
        JsonSerializer.Deserialize<ClusterRecording>(GoldenFiles.ReadText(GetPath(name)))!;

    public void Write(string name) =>
        GoldenFiles.WriteText(GetPath(name), JsonSerializer.Serialize(this, Indented) + "\n");

    private static string GetPath(string name) => GoldenFiles.GetPath($"clusters/{name}.json");

    /// <summary>A node, and the last index of its log.</summary>
    internal sealed record NodeEnd(ulong Id, long LastIndex);
}
