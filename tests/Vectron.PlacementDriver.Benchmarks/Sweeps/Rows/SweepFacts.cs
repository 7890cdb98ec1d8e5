using System.Globalization;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The values that rows need, and that are known only while the sweep runs.</summary>
internal sealed partial class SweepFacts
{
    private readonly Dictionary<string, string> values = [];

    /// <summary>A value by the name under which a command line refers to it, such as <c>SHARD</c>.</summary>
    public string this[string name]
    {
        get => values.TryGetValue(name, out var value)
            ? value
            : throw new InvalidOperationException($"no earlier step has found {name}");
        set => values[name] = value;
    }

    /// <summary>Returns a value that is a number.</summary>
    public ulong GetNumber(string name) => ulong.Parse(this[name], CultureInfo.InvariantCulture);

    /// <summary>Replaces each name in capitals with its value.</summary>
    public string Fill(string text) => Name().Replace(text, match => this[match.Value]);

    [GeneratedRegex(@"\b[A-Z_]{3,}\b")]
    private static partial Regex Name();
}
