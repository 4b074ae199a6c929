# Sidekiq loses a job if its worker crashes, and so does a crash between an order's commit and its job. This sweep queues those again.
Sidekiq.configure_server do |config|
  next if ENV["SHOP_BUG"] == "job"

  config.on(:startup) do
    Concurrent::TimerTask.execute(execution_interval: 5) { SweepOrdersJob.perform_async }
  end
end
