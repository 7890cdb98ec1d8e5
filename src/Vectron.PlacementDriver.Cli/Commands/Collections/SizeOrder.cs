using System.Collections.Immutable;
using System.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>The option <c>--sort</c> of <c>collections</c> and <c>shards</c>.</summary>
internal static class SizeOrder
{
    private const string Vectors = "vectors";
    private const string Bytes = "bytes";

    /// <summary>Creates the option.</summary>
    public static Option<string?> CreateOption() => new("--sort")
    {
        Description = "List the largest first, and those of unknown size last",
        CustomParser = result => Choices.Parse(result, "--sort", Vectors, Bytes)[0],
        CompletionSources = { { Vectors, Bytes } },
        HelpName = $"{Vectors}|{Bytes}",
    };

    /// <summary>Sorts rows by the option's value. Rows of equal size keep their order, and all do for null.</summary>
    public static ImmutableArray<TRow> Sort<TRow>(
        ImmutableArray<TRow> rows, string? order, Func<TRow, long?> getVectors, Func<TRow, long?> getBytes) =>
        order is null ? rows : [.. rows.OrderByDescending(order == Vectors ? getVectors : getBytes)];
}
