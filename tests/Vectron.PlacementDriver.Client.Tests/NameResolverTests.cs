using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class NameResolverTests
{
    private const string Host = "pd1.test";

    private static readonly IPAddress[] Old = [IPAddress.Parse("192.0.2.1")];
    private static readonly IPAddress[] New = [IPAddress.Parse("192.0.2.2")];
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider time = new();
    private readonly List<TaskCompletionSource<IPAddress[]>> lookups = [];

    [Fact]
    public async Task Callers_ShareOneLookup_InAnyLetterCase()
    {
        var resolver = CreateResolver(MaxAge);
        Task<IPAddress[]>[] callers = [ResolveAsync(resolver), resolver.ResolveAsync("PD1.test", default)];

        lookups.Should().ContainSingle().Which.SetResult(Old);

        (await Task.WhenAll(callers).WaitAsync(Eventually.Limit)).Should().Equal(Old, Old);
    }

    [Fact]
    public async Task LateAnswer_ServesTheNextAttempt()
    {
        var resolver = CreateResolver(TimeSpan.Zero);
        using var timeout = new CancellationTokenSource();
        var first = resolver.ResolveAsync(Host, timeout.Token);
        time.Advance(TimeSpan.FromSeconds(2));
        await timeout.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.WaitAsync(Eventually.Limit));

        var second = ResolveAsync(resolver);
        time.Advance(TimeSpan.FromSeconds(3));
        lookups.Should().ContainSingle().Which.SetResult(Old);

        (await second).Should().Equal(Old);
    }

    [Theory]
    [InlineData(9, 1)]
    [InlineData(10, 2)]
    public async Task LateAnswer_WaitsForACallerThatTriesOtherServersFirst(int seconds, int lookupCount)
    {
        var answer = new TaskCompletionSource<IPAddress[]>();
        var count = 0;
        var resolver = new NameResolver(TimeSpan.Zero, _ => ++count == 1 ? answer.Task : Task.FromResult(New), time);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => resolver.ResolveAsync(Host, new(canceled: true)));
        answer.SetResult(Old);
        await Eventually.TrueAsync(() => !resolver.LacksAnswer(Host));
        time.Advance(TimeSpan.FromSeconds(seconds));

        await ResolveAsync(resolver);

        count.Should().Be(lookupCount);
        time.Advance(NameResolver.MinInterval);
        (await ResolveAsync(resolver)).Should().Equal(New);
    }

    [Theory]
    [InlineData(SocketError.Success)]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.TryAgain)]
    public async Task Name_IsLookedUpOnceASecond_WhateverTheOutcome(SocketError outcome)
    {
        var count = 0;
        var resolver = new NameResolver(MaxAge, LookUpAsync, time);

        for (var attempt = 0; attempt < 600; attempt++)
        {
            await ((Task)ResolveAsync(resolver)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            time.Advance(TimeSpan.FromMilliseconds(100));
        }

        count.Should().Be(60);

        Task<IPAddress[]> LookUpAsync(string host)
        {
            count++;
            return outcome == SocketError.Success
                ? Task.FromResult(Old)
                : Task.FromException<IPAddress[]>(new SocketException((int)outcome));
        }
    }

    [Fact]
    public async Task QuickAnswer_ReplacesTheLastKnownAddresses()
    {
        var resolver = await CreateResolverThatKnewAsync(MaxAge);

        var caller = ResolveAsync(resolver);
        lookups[^1].SetResult(New);

        (await caller).Should().Equal(New);
    }

    [Fact]
    public async Task SlowLookup_FallsBackOnTheLastKnownAddresses_AndDelaysOnlyItsFirstCallers()
    {
        var resolver = await CreateResolverThatKnewAsync(MaxAge);

        var caller = ResolveAsync(resolver);
        time.Advance(NameResolver.SlowLookup);

        (await caller).Should().Equal(Old);
        (await ResolveAsync(resolver)).Should().Equal(Old);
        lookups.Should().HaveCount(2);
    }

    [Fact]
    public async Task UnansweredLookup_FallsBackOnTheLastKnownAddresses_UntilTheyAreTooOld()
    {
        var resolver = await CreateResolverThatKnewAsync(MaxAge);
        (await ResolveAndFailAsync(resolver, SocketError.TryAgain)).Should().Equal(Old);

        time.Advance(MaxAge);

        resolver.HasAddresses(Host).Should().BeFalse();
        await ShouldFailAsync(resolver, SocketError.TryAgain);
    }

    [Theory]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.NoData)]
    [InlineData(SocketError.TryAgain)]
    public async Task FailedLookup_KeepsTheAddresses_UntilTheNextAnswer(SocketError error)
    {
        var resolver = await CreateResolverThatKnewAsync(TimeSpan.MaxValue);
        (await ResolveAndFailAsync(resolver, error)).Should().Equal(Old);
        time.Advance(TimeSpan.FromDays(30));
        (await ResolveAndFailAsync(resolver, error)).Should().Equal(Old);
        time.Advance(NameResolver.MinInterval);

        var caller = ResolveAsync(resolver);
        lookups[^1].SetResult(New);

        (await caller).Should().Equal(New);
    }

    [Fact]
    public void Client_UsesRememberedAddresses_OnlyWithTls()
    {
        DriverNode.GetResolver(usesTls: false).Should().BeSameAs(NameResolver.WithoutFallback);
        DriverNode.GetResolver(usesTls: true).Should().NotBeSameAs(NameResolver.WithoutFallback);
    }

    [Fact]
    public async Task WithoutFallback_EarlierAddressesAreNeverUsed()
    {
        var resolver = await CreateResolverThatKnewAsync(TimeSpan.Zero);
        await ShouldFailAsync(resolver, SocketError.TryAgain);
        time.Advance(NameResolver.MinInterval);

        var caller = ResolveAsync(resolver);
        time.Advance(TimeSpan.FromSeconds(5));
        lookups[^1].SetResult(New);

        (await caller).Should().Equal(New);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("[::1]")]
    [InlineData("localhost")]
    public async Task System_ResolvesLoopback(string host) =>
        (await NameResolver.WithoutFallback.ResolveAsync(host, default))
            .Should().NotBeEmpty().And.OnlyContain(address => IPAddress.IsLoopback(address));

    private static Task<IPAddress[]> ResolveAsync(NameResolver resolver) =>
        resolver.ResolveAsync(Host, CancellationToken.None).WaitAsync(Eventually.Limit);

    private NameResolver CreateResolver(TimeSpan maxAge) => new(
        maxAge,
        _ =>
        {
            lookups.Add(new TaskCompletionSource<IPAddress[]>());
            return lookups[^1].Task;
        },
        time);

    private async Task<NameResolver> CreateResolverThatKnewAsync(TimeSpan maxAge)
    {
        var resolver = CreateResolver(maxAge);
        var caller = ResolveAsync(resolver);
        lookups[^1].SetResult(Old);
        await caller;
        time.Advance(NameResolver.MinInterval);
        return resolver;
    }

    private Task<IPAddress[]> ResolveAndFailAsync(NameResolver resolver, SocketError error)
    {
        var caller = ResolveAsync(resolver);
        lookups[^1].SetException(new SocketException((int)error));
        return caller;
    }

    private async Task ShouldFailAsync(NameResolver resolver, SocketError error) =>
        (await Assert.ThrowsAsync<SocketException>(() => ResolveAndFailAsync(resolver, error)))
            .SocketErrorCode.Should().Be(error);
}
