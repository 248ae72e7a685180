return await TestProgram.RunAsync(args, Drcm.Integration.Tests.SelfRegisteredExtensions.AddSelfRegisteredExtensions);
