using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Routes;

/// <summary>Tests <c>AddPlacementRoutes</c> in a real host.</summary>
public sealed class RouteRegistrationTests
{
    private readonly TaskCompletionSource<WatchRequest> watch = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource mayAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool hasAnswered;

    [Fact]
    public async Task Host_Starts_OnlyOnceTheCacheIsFilled()
    {
        await using var node = await FakeDriverNode.StartAsync(Refuse, SendOnePictureAsync);
        using var host = CreateHost(node, new RouteCacheOptions { Collection = "docs" });

        var start = host.StartAsync();

        (await watch.Task.WaitAsync(Eventually.Limit)).Collection.Should().Be("docs");
        start.IsCompleted.Should().BeFalse();
        mayAnswer.SetResult();
        await start.WaitAsync(Eventually.Limit);
        host.Services.GetRequiredService<RouteCache>().Table.Revision.Should().Be(7);
    }

    [Fact]
    public async Task Host_WhenTheDriverRefusesTheWatch_FailsToStart()
    {
        await using var node = await FakeDriverNode.StartAsync(Refuse, Refuse);
        using var host = CreateHost(node, options: null);

        var start = () => host.StartAsync().WaitAsync(Eventually.Limit);

        (await start.Should().ThrowAsync<PlacementDriverException>())
            .Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
    }

    private static IHost CreateHost(FakeDriverNode node, RouteCacheOptions? options)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        var clientOptions = new PlacementDriverClientOptions
        {
            Addresses = [node.Address],
            AttemptTimeout = Eventually.Limit,
        };
        builder.Services.AddPlacementDriverClient(clientOptions).AddPlacementRoutes(options);
        return builder.Build();
    }

    private static Task<IMessage> Refuse(IMessage request, ServerCallContext context) =>
        throw new RpcException(new Status(StatusCode.PermissionDenied, "refused by the test"));

    private async Task<IMessage> SendOnePictureAsync(IMessage request, ServerCallContext context)
    {
        watch.TrySetResult((WatchRequest)request);
        await (hasAnswered ? Task.Delay(Timeout.Infinite, context.CancellationToken) : mayAnswer.Task);
        hasAnswered = true;
        return new WatchResponse { Step = WatchStep.Picture, First = true, Last = true, Revision = 7, State = new() };
    }
}
