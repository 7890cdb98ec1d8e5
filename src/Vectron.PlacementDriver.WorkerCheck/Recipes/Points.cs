using Google.Protobuf;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>The ids and vectors that recipes write and search for.</summary>
internal static class Points
{
    /// <summary>The vector of zeros.</summary>
    public static float[] Origin => OnAxis(0);

    /// <summary>Returns the ids PREFIX-0, PREFIX-1 and so on.</summary>
    public static string[] Ids(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(i => $"{prefix}-{i}")];

    public static Point Create(string id, IEnumerable<float> vector) => new() { Id = id, Vector = { vector } };

    /// <summary>Returns the vector (x, 0, 0, …).</summary>
    public static float[] OnAxis(double x, int length = ListedShard.Dimension) =>
        [(float)x, .. new float[length - 1]];

    /// <summary>Returns the unit vector of an axis. Axes count from 1.</summary>
    public static float[] Unit(int axis) =>
        [.. Enumerable.Range(1, ListedShard.Dimension).Select(i => i == axis ? 1f : 0f)];

    /// <summary>Returns the point with the id pX, at X on the first axis.</summary>
    public static Point At(int x) => Create($"p{x}", OnAxis(x));

    /// <summary>Returns neighbouring points on the first axis.</summary>
    public static IEnumerable<Point> Line(int from, int count) => Enumerable.Range(from, count).Select(At);

    /// <summary>Places ids at 1, 2 and so on, each with its id as metadata.</summary>
    public static IEnumerable<Point> Numbered(IEnumerable<string> ids) => ids.Select((id, i) =>
        new Point { Id = id, Vector = { OnAxis(i + 1) }, Metadata = ByteString.CopyFromUtf8(id) });
}
