using System.Globalization;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>One measured quantity: a row of the results table.</summary>
/// <param name="Name">What was measured.</param>
/// <param name="Values">The value of each round.</param>
/// <param name="Unit">The unit; empty for a count or a rate that the name describes.</param>
internal sealed record Figure(string Name, IReadOnlyList<double> Values, string Unit = "")
{
    /// <summary>The same quantity for etcd; empty if it was not measured.</summary>
    public IReadOnlyList<double> Etcd { get; init; } = [];

    /// <summary>If set, the goal applies to the ratio of this figure to the baseline.</summary>
    public Baseline? Baseline { get; init; }

    /// <summary>The goal's lower limit; null for none.</summary>
    public double? AtLeast { get; init; }

    /// <summary>The goal's upper limit; null for none.</summary>
    public double? AtMost { get; init; }

    /// <summary>Which quantile of <see cref="Values"/> is reported: 0.5 is the median, and 1 the maximum.</summary>
    public double Percentile { get; init; } = 0.5;

    /// <summary>The reported value.</summary>
    public double Value => GetQuantile(Values, Percentile);

    /// <summary>Whether the goal is met; null without a goal.</summary>
    [JsonIgnore]
    public bool? IsMet => AtLeast is null && AtMost is null
        ? null
        : (Ratio ?? Value) is var value && value >= (AtLeast ?? value) && value <= (AtMost ?? value);

    private double? Ratio => Baseline is null ? null : Value / GetQuantile(Baseline.Values, Percentile);

    /// <summary>The column headings for <see cref="ToCells"/>.</summary>
    public static IReadOnlyList<string> Headings { get; } = ["what", "driver", "etcd", "ratio", "goal", "met"];

    /// <summary>Returns a quantile of the values; 0 if there are none.</summary>
    public static double GetQuantile(IReadOnlyList<double> values, double fraction = 0.5)
    {
        double[] sorted = [.. values.Order()];
        return sorted.Length == 0 ? 0 : sorted[Math.Max(0, (int)Math.Ceiling(sorted.Length * fraction) - 1)];
    }

    /// <summary>Adds etcd's values and makes them the baseline, under a name that includes the version.</summary>
    public Figure WithEtcdBaseline(string name, IReadOnlyList<double> etcd) =>
        this with { Etcd = etcd, Baseline = new Baseline(name, etcd) };

    /// <summary>Formats the row.</summary>
    public string[] ToCells() =>
    [
        Name,
        WithUnit(FormatRounded(Value)),
        Etcd.Count == 0 ? "" : WithUnit(FormatRounded(GetQuantile(Etcd, Percentile))),
        Ratio is { } ratio ? string.Create(CultureInfo.InvariantCulture, $"{ratio:F2} × {Baseline!.Name}") : "",
        AtLeast is { } minimum ? FormatGoal('≥', minimum) : AtMost is { } maximum ? FormatGoal('≤', maximum) : "",
        IsMet switch { true => "yes", false => "no", null => "" },
    ];

    // Round to three significant digits, because further digits are only noise on a small machine.
    private static string FormatRounded(double value)
    {
        var step = value == 0 ? 1 : Math.Pow(10, Math.Floor(Math.Log10(Math.Abs(value))) - 2);
        return Format(Math.Round(value / step) * step);
    }

    private static string Format(double value) => value.ToString("#,0.###", CultureInfo.InvariantCulture);

    private string FormatGoal(char sign, double limit) =>
        $"{sign} {(Baseline is null ? WithUnit(Format(limit)) : $"{Format(limit)} × {Baseline.Name}")}";

    private string WithUnit(string number) => $"{number} {Unit}".TrimEnd();
}
