using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>One call, command or page to measure. It needs no other row, so any rows can run alone.</summary>
/// <param name="Target">What the row covers: a method's full name, a command line, or the route of a page.</param>
/// <param name="Name">The name in the results.</param>
/// <param name="Run">The work that is measured.</param>
internal sealed record SweepRow(string Target, string Name, Func<ISweepSite, Task> Run)
{
    /// <summary>The start of the target and the name of a command's row.</summary>
    public const string Program = "vectron-pd ";

    /// <summary>The steps before the measurement.</summary>
    public IReadOnlyList<Func<ISweepSite, Task>> Setup { get; init; } = [];

    /// <summary>The steps after the measurement.</summary>
    public IReadOnlyList<Func<ISweepSite, Task>> Cleanup { get; init; } = [];

    /// <summary>Whether the row is too slow to repeat, or would then measure something else.</summary>
    public bool RunsOnce { get; init; }

    /// <summary>Whether the row talks to an empty cluster of its own.</summary>
    public bool NeedsEmptyCluster { get; init; }

    /// <summary>Creates the row of the method that takes this request.</summary>
    public static SweepRow Rpc<T>(T request, string variant = "")
        where T : IMessage, new() => Rpc(_ => request, variant);

    /// <summary>Creates the row of the method whose request is known only in a cluster.</summary>
    public static SweepRow Rpc<T>(Func<ISweepSite, T> createRequest, string variant = "")
        where T : IMessage, new() => Rpcs<T>(site => [createRequest(site)], variant);

    /// <summary>Creates a row that calls a method once for each of several requests.</summary>
    public static SweepRow Rpcs<T>(Func<ISweepSite, IEnumerable<T>> createRequests, string variant)
        where T : IMessage, new() => Rpcs(
            SweepCoverage.Methods.Single(method => method.InputType == new T().Descriptor), createRequests, variant);

    /// <summary>Creates the row of a method that shares its type of request with others.</summary>
    public static SweepRow Rpcs<T>(
        MethodDescriptor method, Func<ISweepSite, IEnumerable<T>> createRequests, string variant)
        where T : IMessage
    {
        var name = variant.Length == 0 ? method.Name : $"{method.Name}, {variant}";
        return new(method.FullName, name, async site =>
        {
            foreach (var request in createRequests(site))
            {
                await site.CallAsync(method, request);
            }
        });
    }

    /// <summary>Creates the row of a command.</summary>
    public static SweepRow Command(string line, bool maySayNo = false) =>
        new(Program + line, Program + line, site => site.RunCommandAsync(line, maySayNo));

    /// <summary>Creates the row of a page.</summary>
    public static SweepRow Page(string route, string? path = null) =>
        new(route, $"GET {path ?? route}", site => site.GetPageAsync(path ?? route));

    /// <summary>Returns two rows that undo each other, each with the other as its step.</summary>
    public static SweepRow[] Pair(SweepRow change, SweepRow undo) =>
        [change with { Cleanup = [undo.Run] }, undo with { Setup = [change.Run] }];

    /// <summary>Returns this row with <see cref="RunsOnce"/>.</summary>
    public SweepRow Once() => this with { RunsOnce = true };

    /// <summary>Returns this row with steps before it.</summary>
    public SweepRow After(params Func<ISweepSite, Task>[] steps) => this with { Setup = [.. Setup, .. steps] };

    /// <summary>Returns this row with steps after it.</summary>
    public SweepRow Then(params Func<ISweepSite, Task>[] steps) => this with { Cleanup = [.. Cleanup, .. steps] };
}
