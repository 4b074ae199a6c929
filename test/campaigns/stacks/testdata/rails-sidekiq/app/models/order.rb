class Order < ActiveRecord::Base
  belongs_to :product
  belongs_to :customer

  after_create_commit { AwardPointsJob.perform_async(id) }
end
