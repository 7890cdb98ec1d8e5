using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Tests.Shedding;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests how the answers that plan moves share the node with each other and with changes.</summary>
public sealed class ForecastCallsTests : ServiceFixture
{
    private ForecastRunner Runner => Server.Services.GetRequiredService<ForecastRunner>();

    [Fact]
    public async Task EqualQuestions_ShareOneAnswerUntilTheRevisionChanges()
    {
        var answerCount = 0;

        int[] answers = [await AskAsync(revision: 1, "a"), await AskAsync(revision: 1, "b"), await AskAsync(revision: 1, "a"), await AskAsync(revision: 2, "a")];

        answers.Should().Equal(1, 2, 1, 3);

        Task<int> AskAsync(long revision, string workerId) => Runner.ShareAsync(
            TestConnections.CreateCall(),
            PlacementSnapshot.Empty with { Revision = revision },
            new CanStopRequest { WorkerIds = { workerId } },
            _ => ++answerCount,
            CancellationToken.None);
    }

    [Fact]
    public async Task Forecast_WaitsForTheRunningOneAndNeverStartsIfItsCallEnds()
    {
        using var cancellation = new CancellationTokenSource();
        var hasStarted = false;

        await WhileAForecastRunsAsync(async () =>
        {
            var waiting = Runner.RunAsync(TestConnections.CreateCall(), _ => hasStarted = true, cancellation.Token);
            await cancellation.CancelAsync();
            await FluentActions.Awaiting(() => waiting).Should().ThrowAsync<OperationCanceledException>();
        });

        hasStarted.Should().BeFalse();
    }

    [Fact]
    public async Task Change_WhoseWarningsTakeTooLong_IsCommittedWithoutThem()
    {
        await AddWorkersAsync(4);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var request = new SetPlacementRequest { Collection = "docs", Rules = new PlacementRules { ReplicationFactor = 1 } };

        await WhileAForecastRunsAsync(async () =>
        {
            var response = new CollectionService.CollectionServiceClient(Server.Channel).SetPlacementAsync(request).ResponseAsync;
            await Eventually.TrueAsync(() =>
            {
                Time.Advance(TimeSpan.FromMilliseconds(200));
                return response.IsCompleted;
            });

            (await response).Warnings.Should().ContainSingle().Which.Should().StartWith("The driver was too busy to check");
        });

        Replication.Current.Collections["docs"].ReplicationFactor.Should().Be(1);
    }

    [Fact]
    public async Task DryRun_OfAChangeThatNeedsAHigherFeatureLevel_IsRefused()
    {
        await AddWorkersAsync(3);
        Replication.Restore(Replication.Current with { FeatureLevel = Level3.CollectionOptions - 1 });
        var creation = new CreateCustomCollectionRequest { Name = "docs", Dimension = 4, Shards = 2 };

        var status = await GetFailureStatusAsync(new DryRunService.DryRunServiceClient(Server.Channel).DryRunAsync(new DryRunRequest { CreateCustomCollection = creation }));
        var settingStatus = await GetFailureStatusAsync(new ClusterService.ClusterServiceClient(Server.Channel).UpdateSettingsAsync(
            new UpdateSettingsRequest { Values = { ["newcomer_wait_ms"] = 0 }, DryRun = true }));

        new[] { status, settingStatus }.Should().OnlyContain(refusal => refusal.StatusCode == StatusCode.FailedPrecondition && refusal.Detail.Contains("feature level"));
    }

    private async Task WhileAForecastRunsAsync(Func<Task> action)
    {
        using var end = new ManualResetEventSlim();
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var forecast = Task.Run(() => Runner.RunAsync(
            TestConnections.CreateCall(),
            token =>
            {
                start.SetResult();
                end.Wait(token);
                return true;
            },
            CancellationToken.None));
        try
        {
            await start.Task;
            await action();
        }
        finally
        {
            end.Set();
            await forecast;
        }
    }
}
