namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The tests that share one browser. They run sequentially.</summary>
[CollectionDefinition(Browser.CollectionName)]
public sealed class BrowserCollection : ICollectionFixture<Browser>;
