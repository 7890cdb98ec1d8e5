using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>The benchmarks' sweep measures every call, command and page.</summary>
public sealed class SweepRowsTests
{
    private static readonly IReadOnlyList<SweepRow> Rows = SweepCoverage.ListRows();

    [Fact]
    public void EveryMethodAndCommand_HasARow()
    {
        SweepCoverage.FindMissing(Rows, CommandPaths.All).Should().BeEmpty("the benchmarks' sweep needs them");
        Rows.Select(row => row.Name).Should().OnlyHaveUniqueItems();
    }

    [Fact]
    public async Task EveryPage_HasARow()
    {
        var time = TimeProvider.System;
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(time), time);

        // The routes of gRPC include one for unknown methods of each service.
        var routes = server.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null)
            .Select(endpoint => endpoint.RoutePattern.RawText!)
            .Where(route => !route.Contains("{unimplemented", StringComparison.Ordinal));

        routes.Should().Contain("/metrics").And.BeSubsetOf(Rows.Select(row => row.Target));
    }

    [Theory]
    [InlineData("CanStop", "vectron.placementdriver.admin.v1.OperationsService.CanStop")]
    [InlineData("vectron-pd backup FOLDER/backup.jsonl", "vectron-pd backup")]
    [InlineData("vectron-pd worker undrain 2", "vectron-pd worker undrain")]
    public void ARowThatIsLeftOut_IsMissed(string name, string missing) =>
        SweepCoverage.FindMissing(Rows.Where(row => row.Name != name), CommandPaths.All).Should().Equal(missing);

    [Fact]
    public void Exemptions_AreThoseThatTheReadmeCounts() =>
        SweepCoverage.ExemptServices.Keys
            .Select(service => SweepCoverage.Methods.Count(method => method.Service.FullName == service))
            .Should().Equal(14, 2);

    [Fact]
    public void TheWorstRows_AreFiveDifferentOnesAboveTheNoise()
    {
        RowGrowth[] growths =
        [
            new("noise", "fleet", "node", 0.1, 9.9),
            new("tiny at first", "fleet", "node", 0.01, 12),
            new("square", "fleet", "node", 2, 180),
            new("square", "tenants", "node", 2, 200),
            .. Enumerable.Range(1, 5).Select(factor => new RowGrowth($"{factor}", "fleet", "command", 10, 10 * factor)),
        ];

        RowGrowth.FindWorst(growths).Select(growth => (growth.Row, growth.Factor)).Should()
            .Equal(("square", 100), ("tiny at first", 12), ("5", 5), ("4", 4), ("3", 3));
    }
}
